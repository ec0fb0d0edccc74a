package dev.ringo.rpc.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last valid contents of some PEM files. Compares their text, because file watches and
 * modification times miss swapped symbolic links. Thread-safe.
 */
final class Reloadable<T> {

  private static final Logger LOG = LoggerFactory.getLogger(Reloadable.class);
  private static final long RELOAD_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  interface Parser<T> {
    T parse(List<PemFile> files, boolean isRenewal) throws IOException;
  }

  private final List<Path> paths;
  private final Parser<T> parser;
  private List<PemFile> files;
  private volatile T loaded;
  private volatile long checkedNanos = System.nanoTime();

  /**
   * The problem at the last check. Logged only if it persists: a file may have been half written.
   */
  private String problem = "";

  private String loggedProblem = "";

  /** Loads the files, or throws an {@link IllegalArgumentException} that names the invalid one. */
  Reloadable(List<Path> paths, Parser<T> parser) {
    this.paths = paths;
    this.parser = parser;
    try {
      files = read();
      loaded = parser.parse(files, false);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Returns the contents in use. Reads no file. */
  T loaded() {
    return loaded;
  }

  /** Returns the contents, and checks the files first unless that was done within a second. */
  T current() {
    if (System.nanoTime() - checkedNanos > RELOAD_INTERVAL_NANOS) {
      reload();
    }
    return loaded;
  }

  synchronized void reload() {
    checkedNanos = System.nanoTime();
    try {
      List<PemFile> found = read();
      if (!found.equals(files)) {
        loaded = parser.parse(found, true);
        files = found;
        LOG.info("New certificates from {}", paths);
      }
      problem = "";
      loggedProblem = "";
    } catch (IOException e) {
      boolean persists = e.getMessage().equals(problem);
      problem = e.getMessage();
      if (persists && !problem.equals(loggedProblem)) {
        loggedProblem = problem;
        LOG.error("Rejected the new certificates; still using the previous ones: {}", problem);
      }
    }
  }

  private List<PemFile> read() throws IOException {
    List<PemFile> found = new ArrayList<>();
    for (Path path : paths) {
      found.add(PemFile.read(path));
    }
    return found;
  }
}
