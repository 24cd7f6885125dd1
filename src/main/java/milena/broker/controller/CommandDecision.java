package milena.broker.controller;

import java.util.function.Consumer;
import milena.metadata.decision.Proposal;

/** A decision on a command, and where its reply goes once the events are committed. */
record CommandDecision<R>(Proposal<R> decision, Consumer<? super R> replyTo) {

  void reply() {
    replyTo.accept(decision.reply());
  }
}
