package dev.ringo.http.gateway;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.ModeledCustomHeader;
import java.util.OptionalLong;

/** The header Content-Length for the reply to a HEAD, in which Akka HTTP omits it. */
final class ValueLength extends ModeledCustomHeader {

  private ValueLength(long length) {
    super("Content-Length", Long.toString(length));
  }

  static HttpResponse addTo(HttpResponse reply) {
    OptionalLong length = reply.entity().getContentLengthOption();
    return length.isPresent() ? reply.addHeader(new ValueLength(length.getAsLong())) : reply;
  }

  @Override
  public boolean renderInRequests() {
    return false;
  }

  @Override
  public boolean renderInResponses() {
    return true;
  }
}
