package milena.replication;

import java.util.Set;

/** Provides the controller's view of the brokers that host a leader's followers. */
public interface FollowerBrokers {
  /** Whether the broker is registered and not fenced. */
  boolean isAlive(int broker);

  /**
   * Whether the controller would accept a replica on this broker into the ISR.
   *
   * @param brokerEpoch the broker epoch that the follower fetched with
   */
  boolean mayJoin(int broker, long brokerEpoch);

  /** Whether the broker's replica is degraded, and this ISR can do without it. */
  default boolean isExcluded(int broker, Set<Integer> inSync) {
    return false;
  }
}
