package dev.ringo.http.log;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.status.StatusUtil;
import dev.ringo.journal.ConfigSection;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Writes lines in batches, on a thread of its own. Unlike Logback's AsyncAppender, it limits its
 * queue in bytes, and counts the lines that it drops. Thread-safe.
 */
public final class AccessLog {

  static final int MAX_QUEUED_BYTES = 4 << 20;
  private static final int FLUSH_MILLIS = 100;
  private static final int STOP_MILLIS = 2000;

  public final LongAdder dropped = new LongAdder();
  final TrustedProxies proxies;
  final boolean hasKeys;
  private final RollingFile file;
  private Appender<String> appender;
  private boolean hasFailed;
  private List<Supplier<String>> queue = new ArrayList<>();
  private int queuedBytes;

  /** Reads the settings in {@code ringo.http}, and opens nothing yet. */
  public AccessLog(ConfigSection http) {
    proxies = TrustedProxies.parse(http.config().getStringList("trusted-proxies"));
    hasKeys = http.config().getBoolean("access-log-keys");
    long size = http.config().getBytes("access-log-max-file-size");
    http.require(size > 0, "access-log-max-file-size", "1 or more");
    int count = http.atLeastOne("access-log-max-rotated-files");
    http.require(count <= 20, "access-log-max-rotated-files", "1 to 20");
    file = new RollingFile(http.config().getString("access-log"), size, count);
  }

  public boolean isOn() {
    return !file.name().isEmpty();
  }

  /** Opens the file, and returns the task that closes it. Throws if it cannot be written. */
  @SuppressWarnings("FutureReturnValueIgnored")
  public Runnable start() {
    appender = file.open(new ContextBase(), new EchoEncoder<>());
    if (!appender.isStarted()) {
      throw new IllegalArgumentException("ringo.http.access-log: cannot write " + file.name());
    }
    var thread = Executors.newScheduledThreadPool(1, new DefaultThreadFactory("access-log", true));
    thread.scheduleWithFixedDelay(this::flush, 0, FLUSH_MILLIS, MILLISECONDS);
    return () -> {
      thread.execute(this::flush);
      CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> appender.stop(), thread);
      thread.shutdown();
      closed.completeOnTimeout(null, STOP_MILLIS, MILLISECONDS).join();
    };
  }

  /** Queues or drops a line of ASCII. It is formatted with its batch, while that code is cached. */
  synchronized void add(int bytes, Supplier<String> line) {
    if (queuedBytes < MAX_QUEUED_BYTES) {
      queuedBytes += bytes;
      queue.add(line);
    } else {
      dropped.increment();
    }
  }

  private synchronized List<Supplier<String>> take() {
    List<Supplier<String>> lines = queue;
    queue = new ArrayList<>();
    queuedBytes = 0;
    return lines;
  }

  private void flush() {
    List<String> lines = take().stream().map(Supplier::get).toList();
    if (lines.isEmpty()) {
      return;
    } else if (hasFailed) {
      // Logback reports only the first errors of a file, and then discards writes silently.
      appender.stop();
      appender = file.open(new ContextBase(), new EchoEncoder<>());
    }
    // A failed write may have left half a line.
    appender.doAppend((hasFailed ? "\n" : "") + String.join("\n", lines));
    hasFailed = !new StatusUtil(appender.getContext()).isErrorFree(0);
    dropped.add(hasFailed ? lines.size() : 0);
  }
}
