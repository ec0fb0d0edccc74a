package dev.ringo.node.s3;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;

/**
 * Makes the AWS SDK retry a truncated response. {@code HttpURLConnection} reports a broken
 * connection as the end of the body, and the SDK parses an empty body as an empty listing. A backup
 * would then delete objects that are still in use.
 */
final class ContentLengthCheck implements ExecutionInterceptor {

  @Override
  public Optional<InputStream> modifyHttpResponseContent(
      Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
    if (context.httpRequest().method() != SdkHttpMethod.GET) {
      return context.responseBody();
    }
    long length =
        context.httpResponse().firstMatchingHeader("Content-Length").map(Long::valueOf).orElse(0L);
    return context.responseBody().map(body -> new CheckedBody(body, length));
  }

  private static final class CheckedBody extends InputStream {

    private final InputStream body;
    private long remaining;

    CheckedBody(InputStream body, long length) {
      this.body = body;
      this.remaining = length;
    }

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) {
      int count;
      try {
        count = body.read(buffer, offset, length);
      } catch (IOException e) {
        throw RetryableException.create("the response was interrupted: " + e, e);
      }
      if (count < 0 && remaining > 0) {
        throw RetryableException.create("the response was truncated");
      }
      remaining -= Math.max(count, 0);
      return count;
    }

    @Override
    public void close() throws IOException {
      body.close();
    }
  }
}
