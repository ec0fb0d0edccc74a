package dev.ringo.node.cli.remote;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.rpc.tls.Pem;
import dev.ringo.rpc.tls.Trust;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import picocli.CommandLine.Option;

/** The gateway that a command uses. If the options name several, uses one until it fails. */
public final class GatewayClient {

  private static final int CONNECT_MILLIS = 2_000;
  private static final int LAST_PORT = 65_535;

  @Option(
      names = "--url",
      paramLabel = "URL",
      defaultValue = "${env:RINGO_URL:-http://127.0.0.1:15000}",
      description =
          "The gateway, or several separated by commas (RINGO_URL, or else"
            + " http://127.0.0.1:15000).")
  private String url;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "A file that contains the token; by default the token is read from RINGO_TOKEN.")
  private Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      defaultValue = "${env:RINGO_CA}",
      description =
          "The certificate authority of an https gateway, as in the nodes' ca.crt (RINGO_CA, or else"
              + " those of the JDK).")
  private Optional<Path> authorities = Optional.empty();

  /** Index of the gateway in use among the named ones. Grows past their number. */
  private int current;

  private boolean isConnected;

  /** The text of the authorities, and the factory that trusts them; null before the first use. */
  private String trustedPem;

  private SSLSocketFactory sockets;

  private final Map<Path, String> texts = new HashMap<>();

  public Request get(String path) {
    return request("GET", path);
  }

  public Request post(String path) {
    return request("POST", path);
  }

  /** Creates a request. Reading its answer sends it. */
  public Request request(String method, String path) {
    List<URI> all = Stream.of(url.split(",", -1)).map(this::gateway).toList();
    URI base = all.size() == 1 ? all.get(0) : connected(all);
    Request request = new Request(method, base, path, token()).whenBroken(() -> leave(base, all));
    return authorities.isPresent() && base.getScheme().equals("https")
        ? request.trusting(trusted(authorities.get()))
        : request;
  }

  /** Fails if the options name several gateways, for a command that is for one node. */
  void requireOne() {
    if (url.indexOf(',') >= 0) {
      throw CommandFailure.usage(
          "--url " + url + ": specify a single node for this command");
    }
  }

  private URI gateway(String name) {
    try {
      URI base = URI.create(name.endsWith("/") ? name.substring(0, name.length() - 1) : name);
      if (List.of("http", "https").contains(String.valueOf(base.getScheme()))
          && base.getHost() != null
          && base.getPort() <= LAST_PORT
          && base.getRawPath().isEmpty()) {
        return base;
      }
    } catch (IllegalArgumentException e) {
      // The exception below also refuses this URL.
    }
    throw CommandFailure.usage("--url " + url + ": must be http://HOST:PORT or https://HOST:PORT");
  }

  /** Returns the gateway in use, or the next one that accepts a connection. */
  private synchronized URI connected(List<URI> all) {
    for (int i = 0; i < all.size() && !isConnected; i++) {
      URI next = all.get(current % all.size());
      int port = next.getPort() < 0 ? next.getScheme().equals("https") ? 443 : 80 : next.getPort();
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(next.getHost(), port), CONNECT_MILLIS);
        isConnected = true;
      } catch (IOException e) {
        current++;
      }
    }
    return all.get(current % all.size());
  }

  /** Goes on to the next gateway, unless another request has done so. */
  private synchronized void leave(URI base, List<URI> all) {
    if (base.equals(all.get(current % all.size()))) {
      isConnected = false;
      current++;
    }
  }

  /** Keeps the factory, and so its connections, until the authorities in the file change. */
  private synchronized SSLSocketFactory trusted(Path file) {
    try {
      String pem = textOf(file);
      if (!pem.equals(trustedPem)) {
        sockets = ClosableTlsSockets.of(Trust.in(Pem.certificates(pem)).getSocketFactory());
        trustedPem = pem;
      }
      return sockets;
    } catch (FileSystemException e) {
      throw CommandFailure.usage("--ca " + CommandFailure.reason(e));
    } catch (IOException | GeneralSecurityException e) {
      throw CommandFailure.usage("--ca " + file + ": " + e.getMessage());
    }
  }

  private Optional<String> token() {
    if (tokenFile == null) {
      return Optional.ofNullable(System.getenv("RINGO_TOKEN")).filter(token -> !token.isBlank());
    }
    try {
      return Optional.of(textOf(tokenFile).strip());
    } catch (IOException e) {
      throw CommandFailure.usage("--token-file " + CommandFailure.reason(e));
    }
  }

  /**
   * Reads a file again, as it may be replaced while a command runs. A pipe has its text only once.
   */
  private synchronized String textOf(Path file) throws IOException {
    if (!texts.containsKey(file) || Files.isRegularFile(file)) {
      texts.put(file, Files.readString(file));
    }
    return texts.get(file);
  }
}
