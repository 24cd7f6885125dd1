package milena.broker.controller;

import java.util.concurrent.CompletionStage;

/** Tests whether a silent node is alive. */
public interface NodeProbe {

  /** The result of a probe. */
  enum Finding {
    /** The machine refuses connections to the port. */
    DEAD,
    /** The machine doesn't respond: it is off or disconnected. */
    UNREACHABLE,
    /** The machine responds, or the probe failed. */
    UNDECIDED
  }

  /** Connects to the port where other nodes reach this one. */
  CompletionStage<Finding> probe(String host, int port);
}
