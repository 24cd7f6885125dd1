package milena.node;

import java.util.concurrent.ScheduledExecutorService;
import milena.access.Requester;
import milena.kafka.api.Connection;

/**
 * Stands for the connection of requests from inside this JVM.
 *
 * @param id also names the client's software
 */
record InProcessConnection(
    String id, String listenerName, Requester requester, ScheduledExecutorService eventLoop)
    implements Connection {
  @Override
  public int clientPort() {
    return 0;
  }

  @Override
  public String clientSoftwareName() {
    return "milena-" + id;
  }

  @Override
  public String clientSoftwareVersion() {
    return "";
  }

  @Override
  public void clientSoftware(String name, String version) {}
}
