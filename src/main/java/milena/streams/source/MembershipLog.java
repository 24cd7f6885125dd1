package milena.streams.source;

import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import milena.client.ClientWarnings;
import milena.common.ClientText;
import milena.common.PartitionOrder;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what happens to a source in its group. It is owned by the session's actor. */
public final class MembershipLog {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipLog.class);
  private static final int LISTED_MAX = 50;

  /** A coordinator that moves or loads is back sooner. */
  private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String source;
  private final ClientWarnings warnings = new ClientWarnings(LOG);

  /** Null unless the member is joining. */
  private String joinReason;

  private boolean isFailing;
  private long failingSinceNanos;

  /**
   * @param groupId null without a group
   */
  public MembershipLog(String clientId, String groupId) {
    this.source =
        ClientText.escaped(
            (clientId == null ? "A source" : "The source " + clientId)
                + (groupId == null ? "" : " of the group " + groupId));
  }

  /** Ignores the retries of a request. */
  public void joining(String reason) {
    if (!reason.equals(joinReason)) {
      joinReason = reason;
      LOG.info("{} is joining: {}", source, reason);
    }
  }

  /** Does nothing unless the member was joining. */
  public void joined(String memberId, int generation) {
    if (joinReason != null) {
      joinReason = null;
      LOG.info(
          "{} has joined as {} in generation {}", source, ClientText.escaped(memberId), generation);
    }
  }

  public void assigned(Collection<TopicPartition> added, int total) {
    LOG.info("{} was assigned {}, and now has {} partitions", source, listed(added), total);
  }

  public void revoked(Collection<TopicPartition> partitions) {
    if (!partitions.isEmpty()) {
      LOG.info("{} has revoked {}", source, listed(partitions));
    }
  }

  public void expelled(Errors error) {
    warnings.warn(
        ("%s was removed from the group (%s), so its unfinished records will be delivered again."
                + " Look for a GC pause or network outage longer than the session timeout, or a"
                + " rebalance longer than max.poll.interval.ms")
            .formatted(source, error));
  }

  public void leaving(String reason) {
    LOG.info("{} is leaving: {}", source, reason);
  }

  /** Warns if the member's requests keep failing with retriable errors. */
  public void responded(Errors error) {
    if (!(error.exception() instanceof RetriableException)) {
      isFailing = false;
    } else if (!isFailing) {
      isFailing = true;
      failingSinceNanos = System.nanoTime();
    } else if (System.nanoTime() - failingSinceNanos > OUTAGE_NANOS) {
      warnings.warn(
          ("%s can't reach its coordinator (%s), and keeps trying. Check that the brokers are"
                  + " running, and that there are at least offsets.topic.replication.factor of them")
              .formatted(source, error));
    }
  }

  public void failed(Throwable cause) {
    warnings.warnIfDenied(cause, source, "Read on the topics and on the group");
  }

  private static String listed(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .sorted(PartitionOrder.BY_NAME)
        .limit(LISTED_MAX)
        .map(TopicPartition::toString)
        .collect(Collectors.joining(", ", "[", partitions.size() > LISTED_MAX ? ", ...]" : "]"));
  }
}
