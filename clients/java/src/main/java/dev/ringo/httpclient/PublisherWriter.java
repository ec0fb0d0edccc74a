package dev.ringo.httpclient;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.http.HttpRequest.BodyPublisher;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Writes the content of a {@link BodyPublisher}. The publisher runs on a separate thread, so that
 * the timeout also applies to one that blocks.
 *
 * @param timeout maximum wait for the next buffer
 */
record PublisherWriter(BodyPublisher publisher, Duration timeout) implements RequestBody.Writer {

  private static final int PREFETCH = 8;
  private static final Object COMPLETE = new Object();

  @Override
  public void writeTo(OutputStream out) throws IOException {
    ExecutorService source = Executors.newSingleThreadExecutor(PublisherWriter::newThread);
    Signals signals = new Signals();
    try {
      source.execute(signals.reportingErrors(() -> publisher.subscribe(signals)));
      for (Object next = signals.take(timeout); next != COMPLETE; next = signals.take(timeout)) {
        ByteBuffer buffer = (ByteBuffer) next;
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        out.write(bytes);
        source.execute(signals.reportingErrors(() -> signals.subscription.request(1)));
      }
    } finally {
      signals.cancel();
      source.shutdownNow();
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "ringo-client-upload");
    thread.setDaemon(true);
    return thread;
  }

  private static final class Signals implements Flow.Subscriber<ByteBuffer> {

    /** Bounded by demand: the prefetched buffers and a terminal signal. */
    private final BlockingQueue<Object> queue = new LinkedBlockingQueue<>();

    private volatile Flow.Subscription subscription;

    @Override
    public void onSubscribe(Flow.Subscription started) {
      subscription = started;
      started.request(PREFETCH);
    }

    @Override
    public void onNext(ByteBuffer buffer) {
      queue.add(buffer);
    }

    @Override
    public void onError(Throwable error) {
      queue.add(error);
    }

    @Override
    public void onComplete() {
      queue.add(COMPLETE);
    }

    Runnable reportingErrors(Runnable call) {
      return () -> {
        try {
          call.run();
        } catch (RuntimeException e) {
          onError(e);
        }
      };
    }

    Object take(Duration timeout) throws IOException {
      try {
        Object next = queue.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (next == null) {
          throw new IOException("timed out waiting for the value's source");
        } else if (next instanceof Throwable error) {
          throw new IOException(error);
        }
        return next;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for the value's source");
      }
    }

    void cancel() {
      if (subscription != null) {
        subscription.cancel();
      }
    }
  }
}
