package dev.ringo.node.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A host and a port, written {@code host:port}, or {@code [host]:port} for an IPv6 address. */
public record Endpoint(String host, int port) {

  public static final int MAX_PORT = 65_535;

  private static final Pattern PATTERN =
      Pattern.compile("(?:\\[([^\\[\\]]+)\\]|([^:\\[\\]\\s]+)):(\\d{1,5})");
  private static final int CONNECT_MILLIS = 500;

  /** Parses the written form. Throws an {@link IllegalArgumentException} if it is malformed. */
  public static Endpoint parse(String text) {
    Matcher matcher = PATTERN.matcher(text);
    int port = matcher.matches() ? Integer.parseInt(matcher.group(3)) : 0;
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not an address: expected HOST:PORT, with a port from 1 to "
              + MAX_PORT);
    }
    return new Endpoint(matcher.group(1) != null ? matcher.group(1) : matcher.group(2), port);
  }

  /** Whether the port accepts a connection within half a second. */
  public boolean isListening() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public String toString() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  /** A parser for ports on the command line. 0 lets the system choose a port. */
  public static final class PortConverter implements ITypeConverter<Integer> {

    @Override
    public Integer convert(String text) {
      if (text.matches("\\d{1,5}") && Integer.parseInt(text) <= MAX_PORT) {
        return Integer.valueOf(text);
      }
      throw new TypeConversionException("'" + text + "' is not a port: must be 0 to " + MAX_PORT);
    }
  }
}
