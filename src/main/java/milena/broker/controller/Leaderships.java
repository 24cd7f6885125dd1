package milena.broker.controller;

import java.util.List;
import milena.metadata.Leadership;
import milena.metadata.Release;

/**
 * Gives the {@link BrokerLifecycle} access to the leaders on its broker. A leader that can't be
 * released yet prepares for the next attempt. No method blocks.
 */
public interface Leaderships {
  void release(List<Leadership> wanted);

  /** Returns whether all leaders that have a follower in the ISR are released. */
  boolean releaseAll();

  /** Releases those leaders now, each in favour of the follower with the most records. */
  void surrenderAll();

  /** The released epochs that have not ended yet; as many as fit into a heartbeat. */
  List<Release> released();
}
