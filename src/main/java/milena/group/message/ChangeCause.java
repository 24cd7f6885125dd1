package milena.group.message;

/** Lists why a group rebalances or removes a member. Tools show the names in lower case. */
public enum ChangeCause {
  JOINED("joined", null),

  /** A consumer keeps its member id when it leaves because its poll loop is too slow. */
  RETURNED("joined again after leaving, without a restart", ChangeCause.POLL_INTERVAL),
  REJOINED("requested a rebalance", null),
  RESUBSCRIBED("changed its subscription", null),
  TOPICS_CHANGED("the group's topics or settings changed", null),
  RELOADED("the group changed its protocol, or is above its size limit", null),
  /** This cause and all later ones remove the member. */
  LEFT("left", "group.instance.id"),
  POLL_TIMEOUT("left because it did not poll in time", ChangeCause.POLL_INTERVAL),
  SESSION_TIMEOUT("sent no heartbeat within its session timeout", null),
  REBALANCE_TIMEOUT("did not rejoin or revoke its partitions within the rebalance timeout", null),
  SYNC_TIMEOUT("did not fetch its assignment within the rebalance timeout", null),
  JOIN_TIMEOUT("waited too long for its first rebalance", null),
  GROUP_FULL("did not fit into the group", "group.max.size"),
  REPLACED("was replaced by a new member with its instance id", "group.instance.id"),
  PAUSED("left, and keeps its assignment until its session expires", null);

  /** The consumer setting that is also a member's rebalance timeout. */
  public static final String POLL_INTERVAL = "max.poll.interval.ms";

  private final String text;
  private final String setting;

  ChangeCause(String text, String setting) {
    this.text = text;
    this.setting = setting;
  }

  /** What the member did; a whole clause for causes without a member. */
  public String text() {
    return text;
  }

  String setting() {
    return setting;
  }

  public boolean removesMember() {
    return compareTo(LEFT) >= 0;
  }

  /** Static members come and go without a rebalance. */
  public boolean rebalances() {
    return this != REPLACED && this != PAUSED;
  }
}
