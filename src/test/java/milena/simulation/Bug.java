package milena.simulation;

/**
 * Known mistakes, injected around the production classes to see whether the simulation finds them.
 */
enum Bug {
  NONE(Scenario.FAULTS),
  /** A leader serves a follower without comparing their leader epochs (KIP-101). */
  NO_EPOCH_CHECK(Scenario.FAULTS),
  /** A leader acknowledges what it alone has. */
  ACKNOWLEDGE_EARLY(Scenario.FAULTS),
  /** The controller elects any running replica. */
  ELECT_OUTSIDE_THE_ISR(Scenario.FAULTS),
  /** A follower joins the ISR although it has since lost what it fetched (KIP-903). */
  NO_BROKER_EPOCH_CHECK(Scenario.FAULTS),
  /** A leader takes an ISR change with an unknown result for rejected. */
  TIMEOUT_IS_A_REJECTION(Scenario.FAULTS),
  /** The high watermark moves although too few replicas are in sync (KIP-966). */
  COMMIT_BELOW_THE_MINIMUM(Scenario.FAULTS),
  /** What a deposed controller writes counts, whatever was committed since. */
  CONTROLLER_NOT_FENCED(Scenario.FAULTS),
  /** A broker registers after a power loss as if only its process had crashed. */
  HIDE_A_POWER_LOSS(Scenario.POWER_LOSS),
  /** The controller trusts a restored log directory, whichever incarnation last used it. */
  TRUST_ANY_SNAPSHOT(Scenario.OPERATOR),
  /** A replica leads although its log ends below its checkpointed high watermark. */
  LEAD_WITH_A_SHORT_LOG(Scenario.OPERATOR),
  /** A follower takes all records above its own high watermark for unacknowledged. */
  TRUST_OWN_HIGH_WATERMARK(Scenario.OPERATOR),
  /** Nodes take equal numbers of events for equal metadata. */
  COMPARE_ONLY_EVENT_NUMBERS(Scenario.ROLLBACK),
  /** A restarted broker doesn't tell the controller which metadata it knew. */
  FORGET_THE_HISTORY_ON_RESTART(Scenario.ROLLBACK),
  /** A broker gets producer ids before its heartbeat has revealed a rollback. */
  ALLOCATE_IDS_UNCHECKED(Scenario.ROLLBACK),
  /** Retention continues before the operator has accepted a rollback. */
  EXPIRE_AFTER_A_ROLLBACK(Scenario.ROLLBACK);

  final Scenario scenario;

  Bug(Scenario scenario) {
    this.scenario = scenario;
  }
}
