package milena.metadata.decision;

import java.util.List;
import java.util.function.Function;
import milena.metadata.MetadataEvent;

/** Holds a decision of the controller: events to commit, and the reply to send afterwards. */
public record Proposal<R>(List<MetadataEvent> events, R reply) {

  public Proposal {
    events = List.copyOf(events);
  }

  /** A reply without events. */
  public static <R> Proposal<R> reply(R reply) {
    return new Proposal<>(List.of(), reply);
  }

  /** The same events with another form of the reply. */
  public <T> Proposal<T> map(Function<? super R, ? extends T> form) {
    return new Proposal<>(events, form.apply(reply));
  }

  /** The same reply, but without events if the request only validates. */
  public Proposal<R> unless(boolean validateOnly) {
    return validateOnly ? reply(reply) : this;
  }
}
