package milena.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Forwards a port to another one, as containers do. */
public final class Forwarder implements AutoCloseable {
  private final ServerSocket server;
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private volatile boolean closesEveryOther;

  private Forwarder(ServerSocket server) {
    this.server = server;
  }

  /** Forwards a free port to this one, both on the loopback address. */
  static Forwarder to(int port) throws IOException {
    return between(0, port);
  }

  public static Forwarder between(int listening, int port) throws IOException {
    return between(InetAddress.getLoopbackAddress(), listening, port);
  }

  public static Forwarder between(InetAddress host, int listening, int port) throws IOException {
    Forwarder forwarder = new Forwarder(new ServerSocket(listening, 50, host));
    start(() -> forwarder.acceptAll(port));
    return forwarder;
  }

  int port() {
    return server.getLocalPort();
  }

  /** Closes every other new connection, as a broker does that has to make room for it first. */
  public void closeEveryOther() {
    closesEveryOther = true;
  }

  private void acceptAll(int port) {
    try {
      while (true) {
        Socket from = server.accept();
        if (closesEveryOther) {
          from.close();
          from = server.accept();
        }
        Socket admitted = from;
        connections.add(admitted);
        start(() -> connect(admitted, port));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private static void connect(Socket from, int port) {
    try (from;
        Socket to = new Socket(InetAddress.getLoopbackAddress(), port)) {
      start(() -> copy(to, from));
      copy(from, to);
    } catch (IOException rejected) {
      // The client notices the end of its connection.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      InputStream in = from.getInputStream();
      in.transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // One side closed the connection, which closes the other.
    }
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "forwarder");
    thread.setDaemon(true);
    thread.start();
  }

  /** Closes the port and all connections. */
  public void crash() throws IOException {
    close();
    for (Socket each : connections) {
      each.close();
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
