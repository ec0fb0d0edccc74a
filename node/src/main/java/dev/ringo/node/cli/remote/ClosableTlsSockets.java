package dev.ringo.node.cli.remote;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Encrypted sockets that can be closed while another thread writes. Without a limit for lingering,
 * the JDK waits for the end of the write, to send a last message.
 */
final class ClosableTlsSockets extends SSLSocketFactory {

  /** The sockets that trust the certificate authorities of the JDK. */
  static final SSLSocketFactory DEFAULT =
      new ClosableTlsSockets(HttpsURLConnection.getDefaultSSLSocketFactory());

  private static final int LINGER_SECONDS = 1;

  private final SSLSocketFactory sockets;

  private ClosableTlsSockets(SSLSocketFactory sockets) {
    this.sockets = sockets;
  }

  /** Wraps a factory only once, as the JDK reuses a connection only with the same factory. */
  static SSLSocketFactory of(SSLSocketFactory sockets) {
    return sockets instanceof ClosableTlsSockets ? sockets : new ClosableTlsSockets(sockets);
  }

  private static Socket prompt(Socket socket) throws IOException {
    socket.setSoLinger(true, LINGER_SECONDS);
    return socket;
  }

  @Override
  public Socket createSocket() throws IOException {
    return prompt(sockets.createSocket());
  }

  @Override
  public Socket createSocket(Socket to, String host, int port, boolean close) throws IOException {
    return prompt(sockets.createSocket(to, host, port, close));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return prompt(sockets.createSocket(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort)
      throws IOException {
    return prompt(sockets.createSocket(host, port, from, fromPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return prompt(sockets.createSocket(host, port));
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
      throws IOException {
    return prompt(sockets.createSocket(host, port, from, fromPort));
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return sockets.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return sockets.getSupportedCipherSuites();
  }
}
