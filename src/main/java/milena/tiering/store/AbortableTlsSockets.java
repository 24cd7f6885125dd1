package milena.tiering.store;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Creates TLS sockets that can be closed while a write hangs. Without {@code SO_LINGER}, closing
 * would wait for that write.
 */
final class AbortableTlsSockets extends SSLSocketFactory {
  private final SSLSocketFactory plain;

  AbortableTlsSockets(SSLSocketFactory plain) {
    this.plain = plain;
  }

  private static Socket abortable(Socket socket) throws IOException {
    socket.setSoLinger(true, 0);
    return socket;
  }

  @Override
  public Socket createSocket(Socket below, String host, int port, boolean closesIt)
      throws IOException {
    return abortable(plain.createSocket(below, host, port, closesIt));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return abortable(plain.createSocket(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress own, int ownPort)
      throws IOException {
    return abortable(plain.createSocket(host, port, own, ownPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return abortable(plain.createSocket(host, port));
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress own, int ownPort)
      throws IOException {
    return abortable(plain.createSocket(host, port, own, ownPort));
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return plain.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return plain.getSupportedCipherSuites();
  }
}
