package milena.client.network;

/** A lane carries one kind of traffic to one broker, with its own queue and connections. */
public interface Lane {
  /**
   * Sends what can be sent now.
   *
   * @return false if a request has to wait for its connection
   * @throws org.apache.kafka.common.KafkaException when the connection has failed
   */
  boolean send(long nowMs);

  /** Fails the requests that were not sent yet. */
  void failWaiting(RuntimeException cause);
}
