package dev.ringo.httpclient;

import java.io.IOException;
import java.io.InputStream;

/** Streams one value of a key, and resumes after a lost connection. */
final class ValueStream extends InputStream {

  private final Gateways gateways;
  private final GatewayRequest request;
  private final Settings settings;
  private GatewayResponse reply;
  private long position;
  private long lastFailure = -1;

  ValueStream(Gateways gateways, GatewayRequest request, Settings settings) throws ReadException {
    this.gateways = gateways;
    this.request = request;
    this.settings = settings;
    reply =
        gateways.call(
            request,
            settings.readTimeout(),
            opened -> opened.withIdleTimeout(settings.readTimeout()));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (true) {
      try {
        int size = reply.read(target, offset, length);
        position += Math.max(0, size);
        return size;
      } catch (ReadException failed) {
        if (!failed.failure().isRetryable() || position == lastFailure) {
          throw failed;
        }
        lastFailure = position;
        resume(failed);
      }
    }
  }

  private void resume(ReadException failed) throws ReadException {
    String tag = reply.headers.firstValue("ETag").orElseThrow(() -> failed);
    GatewayRequest rangeRequest =
        request.withHeader("Range", "bytes=" + position + "-").withHeader("If-Range", tag);
    reply =
        gateways.call(
            rangeRequest,
            settings.readTimeout(),
            opened -> opened.withIdleTimeout(settings.readTimeout()));
    if (reply.status != 206) {
      reply.close();
      throw new ReadException(
          "value-changed", "The key's value has changed while it was read. Begin again", false);
    }
  }

  @Override
  public void close() {
    reply.close();
  }
}
