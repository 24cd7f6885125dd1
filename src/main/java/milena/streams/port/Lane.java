package milena.streams.port;

import java.util.List;

/** One kind of traffic to one broker: the requests that wait, and the connections that they use. */
interface Lane {
  /**
   * Sends what can be sent now.
   *
   * @return false if a request has to wait for its connection
   * @throws org.apache.kafka.common.errors.ApiException when the connection has failed
   */
  boolean send(long nowMs);

  /** Fails the requests that were not sent yet. */
  void failWaiting(RuntimeException cause);

  List<PortConnection> connections();
}
