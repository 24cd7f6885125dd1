package milena.broker.controller;

import java.util.concurrent.CompletionStage;
import milena.metadata.MemberNode;

/** Tests whether a silent node has exited. */
public interface NodeProbe {
  /**
   * Completes with true if the node's port refuses connections, and its own connections to this
   * node are closed. A machine that doesn't respond proves nothing.
   */
  CompletionStage<Boolean> hasExited(MemberNode node);
}
