package milena.group.sharemembers;

/**
 * The settings that all share groups have in common, with Kafka's names.
 *
 * @param maxSize group.share.max.size
 * @param initializeRetryMs group.share.initialize.retry.interval.ms
 */
public record ShareConfig(int maxSize, int initializeRetryMs) {
  public static final ShareConfig DEFAULTS = new ShareConfig(200, 30_000);
}
