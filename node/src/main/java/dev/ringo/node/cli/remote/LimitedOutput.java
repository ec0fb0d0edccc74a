package dev.ringo.node.cli.remote;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The body of a request on its way to a gateway. Closes the connection if the gateway takes nothing
 * for as long as an answer may take: writes of the JDK have no time limit.
 */
final class LimitedOutput extends OutputStream {

  private static final int PIECE_BYTES = 1 << 16;

  private static final ScheduledThreadPoolExecutor LIMITS =
      new ScheduledThreadPoolExecutor(
          1,
          task -> {
            Thread thread = new Thread(task, "request-limits");
            thread.setDaemon(true);
            return thread;
          });

  static {
    LIMITS.setRemoveOnCancelPolicy(true);
  }

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  private final HttpURLConnection connection;
  private final OutputStream out;

  LimitedOutput(HttpURLConnection connection) throws IOException {
    this.connection = connection;
    this.out = connection.getOutputStream();
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int end = offset + length;
    for (int at = offset; at < end; at += PIECE_BYTES) {
      int from = at;
      limit(() -> out.write(bytes, from, Math.min(PIECE_BYTES, end - from)));
    }
  }

  @Override
  public void close() throws IOException {
    limit(out::close);
  }

  private void limit(Step step) throws IOException {
    ScheduledFuture<?> limit =
        LIMITS.schedule(connection::disconnect, connection.getReadTimeout(), TimeUnit.MILLISECONDS);
    try {
      step.run();
    } finally {
      limit.cancel(false);
    }
    // The JDK hides that a write has failed.
    if (limit.getDelay(TimeUnit.NANOSECONDS) <= 0) {
      throw new SocketTimeoutException("the gateway stopped reading the request");
    }
  }
}
