package milena.metadata;

import com.google.re2j.Pattern;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;

/**
 * Holds the options of {@code milena mirror start}. Patterns have RE2 syntax and match whole names.
 *
 * @param topics selects the topics to create; empty for none
 * @param except excludes topics; empty for none
 * @param groups selects the groups whose committed offsets are copied
 * @param bytesPerSecond the limit for each broker, or 0 for none
 * @param topicSettings further settings of new mirrors
 * @param deletionDelayMs how long records stay after the source has deleted them
 * @param ignoresAcls whether the operator has chosen to manage the ACLs of both clusters separately
 */
public record MirrorOptions(
    String topics,
    String except,
    String groups,
    boolean acls,
    long bytesPerSecond,
    Map<String, String> topicSettings,
    long deletionDelayMs,
    boolean ignoresAcls) {
  /** The topics that brokers keep for themselves, besides those that Kafka calls internal. */
  private static final Pattern OF_BROKERS =
      Pattern.compile("__remote_log_metadata|__cluster_metadata|__amazon_msk_.*|__redpanda\\..*");

  public MirrorOptions {
    topicSettings = Map.copyOf(topicSettings);
  }

  public Predicate<String> topicFilter() {
    return topicFilter(topics).and(exceptFilter().negate());
  }

  /** Selects the topics that get no mirror, and whose absence is no difference. */
  public Predicate<String> exceptFilter() {
    return filter(except);
  }

  /** Selects the matching topics, except for internal ones. */
  public static Predicate<String> topicFilter(String pattern) {
    return filter(pattern).and(name -> !Topic.isInternal(name) && !OF_BROKERS.matches(name));
  }

  public Predicate<String> groupFilter() {
    return filter(groups);
  }

  public MirrorOptions withAcls(boolean copies) {
    return new MirrorOptions(
        topics,
        except,
        groups,
        copies,
        bytesPerSecond,
        topicSettings,
        deletionDelayMs,
        ignoresAcls);
  }

  /** Compiles a pattern, which the broker has validated. */
  public static Predicate<String> filter(String pattern) {

    return Pattern.compile(pattern)::matches;
  }
}
