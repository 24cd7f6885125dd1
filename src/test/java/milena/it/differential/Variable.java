package milena.it.differential;

import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** A value in a request that each session supplies itself, such as a topic id or a member epoch. */
record Variable(String name, Function<Session, Object> value) {
  /** The value that an earlier response gave the session, or else {@code initial}. */
  static Variable learned(String name, Object initial) {
    return new Variable(name, session -> session.learned().getOrDefault(name, initial));
  }

  /** The id of the last topic with this name, even if that topic has been deleted. */
  static Variable topicId(String topic) {
    return learned("id of " + topic, new Uuid(1, topic.hashCode()));
  }

  static Variable leader(String topic, int partition) {
    return learned("leader of " + topic + "-" + partition, 1);
  }

  static Variable groupCoordinator(String group) {
    return coordinator(0, group);
  }

  static Variable transactionCoordinator(String transactionalId) {
    return coordinator(1, transactionalId);
  }

  private static Variable coordinator(int keyType, String key) {
    Operation find =
        Operation.of(ApiKeys.FIND_COORDINATOR, "key_type", keyType, "key", key).version(3);
    String name = "coordinator of " + key;
    return new Variable(
        name,
        session ->
            session
                .learned()
                .computeIfAbsent(name, absent -> session.call(find).path("node_id").asInt()));
  }

  Variable plus(int delta) {
    return delta == 0
        ? this
        : new Variable("%s %+d".formatted(name, delta), session -> number(session) + delta);
  }

  long number(Session session) {
    return ((Number) value.apply(session)).longValue();
  }

  void set(Session session, Object learned) {
    session.learned().put(name, learned);
  }

  @Override
  public String toString() {
    return "<" + name + ">";
  }
}
