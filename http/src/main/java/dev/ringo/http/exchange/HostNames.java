package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The names by which browsers may call this gateway. A page of another site can make its own name
 * point to the gateway's address (DNS rebinding). The browser then treats both as the same site,
 * and only the header {@code Host} still tells them apart.
 *
 * @param allowed allowed names besides those that can never be in the public DNS; {@code *} allows
 *     all
 * @param certified returns the lower-case names in the current TLS certificate, in which {@code *}
 *     stands for one label
 */
public record HostNames(Set<String> allowed, Supplier<List<String>> certified) {

  public static final HostNames ANY = new HostNames(Set.of("*"), List::of);

  /** IP addresses, and names that are not in the public DNS. */
  private static final Pattern NEVER_PUBLIC =
      Pattern.compile("[\\d.]++|\\[.*]|[^.]*+|.*\\.(localhost|internal|svc|cluster\\.local)");

  /** Returns the value of a Host header in lower case, without a port or a trailing dot. */
  public static String nameIn(String header) {
    String host = header.toLowerCase(Locale.ROOT);
    int colon = host.lastIndexOf(':');
    String name = colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
    // A trailing dot bypasses the DNS search list, which saves queries in Kubernetes.
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  /** Returns an error if the request's host name is not one of the gateway's. */
  public Optional<HttpResponse> refusal(Call call) {
    return call.request()
        .getHeader("host")
        .map(header -> nameIn(header.value()))
        .filter(host -> !isKnown(host))
        .map(
            host ->
                ErrorCode.WRONG_HOST.reply(
                    "This node is not known as "
                        + host
                        + ". Use its IP address, or add the name to ringo.http.allowed-hosts."));
  }

  /** Whether a result of {@link #nameIn} is an address or one of the gateway's names. */
  public boolean isKnown(String name) {
    return allowed.contains("*")
        || NEVER_PUBLIC.matcher(name).matches()
        || allowed.contains(name)
        || isCertified(name);
  }

  private boolean isCertified(String name) {
    List<String> names = certified.get();
    return names.contains(name) || names.contains("*" + name.substring(name.indexOf('.')));
  }
}
