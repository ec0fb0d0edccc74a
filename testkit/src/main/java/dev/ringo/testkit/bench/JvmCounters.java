package dev.ringo.testkit.bench;

import com.sun.management.ThreadMXBean;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Counts messages and allocations in a server of any build, which loads this class with {@code
 * -javaagent}. It serves the totals on a loopback port, whose number is in a file that is named
 * after the process id.
 */
public final class JvmCounters {

  private static final int TIMEOUT_MILLIS = 30_000;

  /** The messages that entered a {@link CountingMailbox}, and the bytes allocated on the heap. */
  record Totals(double messages, double allocatedBytes) {
    static final Totals UNKNOWN = new Totals(Double.NaN, Double.NaN);

    Totals plus(Totals other) {
      return new Totals(messages + other.messages, allocatedBytes + other.allocatedBytes);
    }
  }

  /** By thread id. A thread that has ended keeps its last reading. */
  private final Map<Long, Long> allocated = new HashMap<>();

  private JvmCounters() {}

  /** Returns the JVM option for a server that registers its port in this directory. */
  static String jvmOption(Path directory) throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.putValue("Manifest-Version", "1.0");
    attributes.putValue("Premain-Class", JvmCounters.class.getName());
    attributes.putValue(
        "Class-Path",
        JvmCounters.class.getProtectionDomain().getCodeSource().getLocation().toString());
    Path jar = Files.createTempFile(directory, "counters", ".jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return "-javaagent:" + jar + "=" + directory;
  }

  /** Called by the JVM. */
  public static void premain(String directory) throws IOException {
    CountingMailbox.install();
    ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Files.writeString(
        portFile(Path.of(directory), ProcessHandle.current()),
        Integer.toString(port.getLocalPort()));
    Thread thread = new Thread(() -> new JvmCounters().serve(port), "bench-counters");
    thread.setDaemon(true);
    thread.start();
  }

  private static Path portFile(Path directory, ProcessHandle server) {
    return directory.resolve(server.pid() + ".port");
  }

  private void serve(ServerSocket port) {
    while (true) {
      try (Socket reader = port.accept()) {
        DataOutputStream out = new DataOutputStream(reader.getOutputStream());
        out.writeLong(CountingMailbox.messages());
        out.writeLong(allocatedBytes());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private long allocatedBytes() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (long id : threads.getAllThreadIds()) {
      allocated.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
    }
    return allocated.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the sum over those servers that have registered in the directory. */
  static Totals read(Path directory, List<ProcessHandle> servers) {
    return servers.stream()
        .map(server -> portFile(directory, server))
        .filter(Files::exists)
        .map(JvmCounters::read)
        .reduce(Totals::plus)
        .orElse(Totals.UNKNOWN);
  }

  private static Totals read(Path portFile) {
    try (Socket server =
        new Socket(
            InetAddress.getLoopbackAddress(), Integer.parseInt(Files.readString(portFile)))) {
      server.setSoTimeout(TIMEOUT_MILLIS);
      DataInputStream in = new DataInputStream(server.getInputStream());
      return new Totals((double) in.readLong(), (double) in.readLong());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
