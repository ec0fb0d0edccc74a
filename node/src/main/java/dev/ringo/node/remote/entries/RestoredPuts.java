package dev.ringo.node.remote.entries;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.entries.Entry;
import dev.ringo.node.entries.EntrySink;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Reply;
import dev.ringo.node.remote.Request;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Puts entries with their original ids into the domain at a path, without retries.
 *
 * @param guard runs before a batch or each piece of a large value is sent, and throws to stop it
 */
record RestoredPuts(Cluster gateway, String path, Runnable guard) implements EntrySink.Route {

  @Override
  public void putBatch(byte[] frames) {
    guard.run();
    post("?restore").send(frames).text();
  }

  @Override
  public void putSingle(Entry entry) {
    guard.run();
    Reply.ok(
        post("/" + PercentEncoding.encode(entry.key()) + "?restore=" + entry.id())
            .with(entry.metadata())
            .send(guarded(entry.value()), entry.length())
            .text());
  }

  private InputStream guarded(InputStream value) {
    return new FilterInputStream(value) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int read = super.read(buffer, offset, length);
        guard.run();
        return read;
      }
    };
  }

  private Request post(String suffix) {
    return gateway.post(path + suffix).with("Content-Type", "application/octet-stream");
  }
}
