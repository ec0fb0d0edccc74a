package dev.ringo.http.gateway;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.s3.exchange.S3Request;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.Locale;
import java.util.stream.StreamSupport;

/**
 * OpenTelemetry's spans for requests, as part of the caller's trace. There are none unless a Java
 * agent or the application has set up OpenTelemetry.
 */
final class Tracing {

  private static final int SERVER_ERROR = 500;

  private static final TextMapGetter<HttpRequest> HEADERS =
      new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(HttpRequest request) {
          return StreamSupport.stream(request.getHeaders().spliterator(), false)
              .map(HttpHeader::lowercaseName)
              .toList();
        }

        @Override
        public String get(HttpRequest request, String name) {
          return request.getHeader(name).map(HttpHeader::value).orElse(null);
        }
      };

  private static final TextMapGetter<S3Request> S3_HEADERS =
      new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(S3Request request) {
          return request.headers().keySet();
        }

        @Override
        public String get(S3Request request, String name) {
          return request.headers().get(name.toLowerCase(Locale.ROOT));
        }
      };

  private Tracing() {}

  /** Begins the span of a call. It has the route but no names and keys, which may be secret. */
  static Span begin(Call call) {
    return begin(call.request().method().value(), call.route().path(), call.request(), HEADERS);
  }

  static Span begin(S3Request request, String route) {
    return begin(request.method(), route, request, S3_HEADERS);
  }

  private static <C> Span begin(String method, String route, C carrier, TextMapGetter<C> getter) {
    if (!GlobalOpenTelemetry.isSet()) {
      return Span.getInvalid();
    }
    OpenTelemetry telemetry = GlobalOpenTelemetry.getOrNoop();
    Context sender =
        telemetry.getPropagators().getTextMapPropagator().extract(Context.root(), carrier, getter);
    return telemetry
        .getTracer("dev.ringo.http")
        .spanBuilder(method + " " + route)
        .setParent(sender)
        .setSpanKind(SpanKind.SERVER)
        .setAttribute("http.request.method", method)
        .setAttribute("http.route", route)
        .startSpan();
  }

  /** Ends a span when the reply begins. */
  static void end(Span span, HttpResponse reply) {
    int status = reply.status().intValue();
    span.setAttribute("http.response.status_code", status);
    if (status >= SERVER_ERROR) {
      span.setStatus(StatusCode.ERROR);
    }
    span.end();
  }
}
