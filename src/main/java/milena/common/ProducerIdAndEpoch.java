package milena.common;

/** Identifies an idempotent producer (KIP-98). Other producers have {@link #NONE}. */
public record ProducerIdAndEpoch(long producerId, short producerEpoch) {
  public static final ProducerIdAndEpoch NONE = new ProducerIdAndEpoch(-1L, (short) -1);
}
