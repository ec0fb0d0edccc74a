package dev.ringo.node.backup;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.httpclient.RequestBody;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Reply;
import dev.ringo.node.cli.remote.Request;
import java.io.InputStream;

/** Puts entries with their original ids into the domain at a path, without retries. */
record RestoredPuts(GatewayClient gateway, String path) {

  /** Puts small entries, given as frames, in order. */
  void batch(RequestBody.Writer frames) {
    post("?restore").send(-1, frames).text();
  }

  void single(EntryId id, byte[] key, Metadata metadata, InputStream value, long length) {
    Reply.ok(
        post("/" + PercentEncoding.encode(key) + "?restore=" + id)
            .with(metadata)
            .send(value, length)
            .text());
  }

  private Request post(String suffix) {
    return gateway.post(path + suffix).with("Content-Type", "application/octet-stream");
  }
}
