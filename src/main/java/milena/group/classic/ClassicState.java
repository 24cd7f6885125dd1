package milena.group.classic;

/** Defines the states of a classic group, the responses in each, and the transitions. */
enum ClassicState {
  /**
   * No members; offsets may remain.
   *
   * <ul>
   *   <li>Responses: joins are parked; clients that are not members may commit offsets; members'
   *       requests get UNKNOWN_MEMBER_ID.
   *   <li>Leads to: a new member joins => {@link #PREPARING_REBALANCE}.
   * </ul>
   */
  EMPTY("Empty"),

  /**
   * Waits for the members of the next generation to join.
   *
   * <ul>
   *   <li>Responses: joins are parked; heartbeats and syncs get REBALANCE_IN_PROGRESS; members of
   *       the current generation may still commit offsets.
   *   <li>Leads to: all members have joined, or time is up and some have joined => {@link
   *       #COMPLETING_REBALANCE}; none are left => {@link #EMPTY}.
   * </ul>
   */
  PREPARING_REBALANCE("PreparingRebalance"),

  /**
   * Waits for the leader's assignment.
   *
   * <ul>
   *   <li>Responses: syncs are parked; heartbeats succeed; offset commits get
   *       REBALANCE_IN_PROGRESS, except in transactions; a repeated join gets the same response
   *       again.
   *   <li>Leads to: the leader's assignment is stored => {@link #STABLE}; a new member joins, a
   *       member, changes, leaves or dies, or does not sync in time => {@link
   *       #PREPARING_REBALANCE}.
   * </ul>
   */
  COMPLETING_REBALANCE("CompletingRebalance"),

  /**
   * All members have an assignment.
   *
   * <ul>
   *   <li>Responses: syncs and unchanged followers' joins get the current generation; heartbeats
   *       and commits of this generation succeed.
   *   <li>Leads to: a new member joins, a member changes, leaves or dies, or the leader rejoins =>
   *       {@link #PREPARING_REBALANCE}.
   * </ul>
   */
  STABLE("Stable");

  private final String displayName;

  ClassicState(String displayName) {
    this.displayName = displayName;
  }

  /** The state's name in Kafka's protocol. */
  String displayName() {
    return displayName;
  }
}
