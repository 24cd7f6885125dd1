package milena.share.state;

/**
 * Describes consecutive records that have the same delivery state.
 *
 * @param lastOffset inclusive
 * @param deliveryCount how often they were delivered
 */
public record StateBatch(
    long firstOffset, long lastOffset, DeliveryState state, short deliveryCount) {

  public StateBatch {
    if (firstOffset < 0 || lastOffset < firstOffset) {
      throw new IllegalArgumentException(
          "Offsets %d to %d are not a valid range".formatted(firstOffset, lastOffset));
    }
  }
}
