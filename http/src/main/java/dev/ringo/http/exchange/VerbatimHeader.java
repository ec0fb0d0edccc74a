package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.ModeledCustomHeader;
import java.util.OptionalLong;

/** A response header that Akka HTTP would otherwise derive from the entity, or omit. */
public final class VerbatimHeader extends ModeledCustomHeader {

  public VerbatimHeader(String name, String value) {
    super(name, value);
  }

  /** Adds Content-Length to the reply to a HEAD. */
  public static HttpResponse withLength(HttpResponse reply) {
    OptionalLong length = reply.entity().getContentLengthOption();
    return length.isPresent()
            && reply.getHeader("Content-Length").isEmpty()
            && reply.status().allowsEntity()
        ? reply.addHeader(new VerbatimHeader("Content-Length", Long.toString(length.getAsLong())))
        : reply;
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
