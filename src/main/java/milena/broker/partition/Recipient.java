package milena.broker.partition;

/** Receives messages from any thread, and handles them later and in order, as an actor does. */
@FunctionalInterface
public interface Recipient<T> {
  void tell(T message);
}
