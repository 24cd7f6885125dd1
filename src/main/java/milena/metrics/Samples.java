package milena.metrics;

/** Receives the current values of metrics. */
public interface Samples {
  /** Whether series of this family are shown; ask before you begin to compute costly ones. */
  boolean shows(Family family);

  /**
   * Adds one series.
   *
   * @param labels the values of the family's labels, in order; the last ones may be missing
   */
  void add(Family family, double value, String... labels);

  /**
   * Whether the values of this topic's single partitions are wanted. There may be very many, so
   * usually only their sums are.
   */
  boolean wantsPartitionsOf(String topic);

  /** Whether the sums over this topic's partitions are wanted. */
  default boolean wantsSumsOf(String topic) {
    return !wantsPartitionsOf(topic);
  }

  /** Adds the quantiles of one series. */
  void add(Family family, RecentQuantiles values, String... labels);
}
