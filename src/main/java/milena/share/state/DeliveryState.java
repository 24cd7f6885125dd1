package milena.share.state;

/** Lists the states of a record in a share group. */
public enum DeliveryState {
  /** A consumer can get it. */
  AVAILABLE(0),
  /** A consumer has it. Never stored: under the next leader, the record is available again. */
  ACQUIRED(1),
  /** A consumer has accepted it. */
  ACKNOWLEDGED(2),
  /**
   * The record is archived once its dead-letter record is written. Stored only with {@code
   * share.version} 2.
   */
  ARCHIVING(3),
  /** Nobody gets it any more, since it was rejected or delivered too often. */
  ARCHIVED(4);

  private final byte id;

  DeliveryState(int id) {
    this.id = (byte) id;
  }

  /** The number of this state in Kafka's formats. */
  public byte id() {
    return id;
  }

  /** Whether nothing more happens to the record, so that the start offset may pass it. */
  public boolean isFinal() {
    return this == ACKNOWLEDGED || this == ARCHIVED;
  }

  /**
   * @throws IllegalArgumentException for other numbers
   */
  public static DeliveryState ofId(byte id) {
    for (DeliveryState state : values()) {
      if (state.id == id) {
        return state;
      }
    }
    throw new IllegalArgumentException("No delivery state has the number " + id);
  }
}
