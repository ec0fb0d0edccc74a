package dev.ringo.httpclient;

/**
 * Why a request did not succeed.
 *
 * @param code a stable error code; see {@code clients/README.md}
 * @param message says what is wrong and what to do
 */
public record Failure(String code, String message) {

  /** Whether the same request may succeed a little later. */
  public boolean isRetryable() {
    return switch (code) {
      case "busy",
          "connection-lost",
          "cut-off",
          "no-connection",
          "no-nodes",
          "timeout",
          "too-many-connections",
          "too-many-requests",
          "unavailable" ->
          true;
      default -> false;
    };
  }
}
