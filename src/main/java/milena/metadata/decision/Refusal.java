package milena.metadata.decision;

import milena.common.Outcome;
import org.apache.kafka.common.protocol.Errors;

/** Rejects one item of a request with Kafka's error. Never leaves this package. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Outcome outcome;

  Refusal(Errors error, String message) {
    super(message, null, false, false);
    this.outcome = Outcome.of(error, message);
  }

  Outcome outcome() {
    return outcome;
  }
}
