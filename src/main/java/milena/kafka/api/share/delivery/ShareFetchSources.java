package milena.kafka.api.share.delivery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.FetchIsolation;
import milena.broker.share.delivery.ShareHandle;
import milena.broker.share.delivery.ShareLeaders;
import milena.broker.share.delivery.ShareView;
import milena.common.TopicIdPartition;
import milena.kafka.api.RequestContext;
import milena.kafka.api.data.LocalPartitions;
import milena.log.LogSlice;
import milena.metadata.TopicImage;
import milena.metrics.ReplicaCount;
import milena.share.state.SharePartitionKey;
import org.apache.kafka.common.protocol.Errors;

/** Finds and watches the partitions of one ShareFetch request that this broker leads. */
final class ShareFetchSources implements AutoCloseable {
  private static final Set<Errors> NOT_URGENT =
      Set.of(
          Errors.UNKNOWN_TOPIC_ID, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.KAFKA_STORAGE_ERROR);

  private final ShareLeaders leaders;
  private final LocalPartitions partitions;
  private final RequestContext context;
  private final String groupId;
  private final Predicate<String> mayRead;
  private final FetchIsolation isolation;
  private final List<Source> sources = new ArrayList<>();
  private final Map<TopicIdPartition, Errors> errors = new HashMap<>();

  /**
   * @param mayRead whether the client may read the topic with this name
   */
  ShareFetchSources(
      ShareLeaders leaders,
      LocalPartitions partitions,
      RequestContext context,
      String groupId,
      Predicate<String> mayRead) {
    this.leaders = leaders;
    this.partitions = partitions;
    this.context = context;
    this.groupId = groupId;
    this.mayRead = mayRead;
    this.isolation = FetchIsolation.ofConsumer(leaders.settings(groupId).committedOnly());
  }

  RequestContext context() {
    return context;
  }

  /** Finds the partitions, and has {@code wake} called when one of them may have more. */
  void open(List<TopicIdPartition> ids, Runnable wake) {
    for (TopicIdPartition id : ids) {
      TopicImage topic = partitions.image().topic(id.topicId());
      PartitionHandle replica = partitions.find(topic, id.partition());
      Errors error =
          topic != null && !mayRead.test(topic.name())
              ? Errors.TOPIC_AUTHORIZATION_FAILED
              : replica == null
                  ? LocalPartitions.whyMissing(topic, id.topicId(), id.partition())
                  : LocalPartitions.checkLeader(replica, replica.view(), -1);
      if (error == Errors.NONE) {
        ShareHandle leader = leaders.open(new SharePartitionKey(groupId, id), replica, wake);
        sources.add(new Source(id, replica, leader, wake));
      } else {
        errors.put(id, error);
      }
    }
  }

  /** The partitions that seem to have records for the group. */
  List<Source> ready() {
    List<Source> ready = new ArrayList<>();
    for (Source source : sources) {
      if (source.leader.end() != null) {
        errors.put(source.id, source.leader.end());
      } else if (!errors.containsKey(source.id) && source.isReady(source.replica.view())) {
        ready.add(source);
      }
    }
    return ready;
  }

  Map<TopicIdPartition, Errors> errors() {
    return errors;
  }

  /** Whether an error must be sent at once. Clients retry the other errors without backoff. */
  boolean hasUrgentError() {
    return !NOT_URGENT.containsAll(errors.values());
  }

  /** Notes why the partition can't be read; this request doesn't ask it again. */
  void readFailed(Source source, Errors error) {
    source.replica.counter().one(ReplicaCount.FETCH_FAILED);
    errors.put(source.id, error);
  }

  void sent(Source source, int bytes) {
    takeQuota(bytes);
    source.replica.counter().add(ReplicaCount.BYTES_OUT, bytes);
  }

  /** Counts bytes for the client's quota; false if it must pause first. */
  boolean takeQuota(int bytes) {
    return context.quota().takeFetched(bytes, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  }

  @Override
  public void close() {
    sources.forEach(Source::close);
  }

  /** A partition that this broker leads. */
  final class Source implements PartitionHandle.Watcher {
    private final TopicIdPartition id;
    private final PartitionHandle replica;
    private final ShareHandle leader;
    private final Runnable wake;

    Source(TopicIdPartition id, PartitionHandle replica, ShareHandle leader, Runnable wake) {
      this.id = id;
      this.replica = replica;
      this.leader = leader;
      this.wake = wake;
      replica.watch(this);
    }

    TopicIdPartition id() {
      return id;
    }

    ShareHandle leader() {
      return leader;
    }

    private boolean isReady(PartitionView view) {
      ShareView state = leader.view();
      return !state.isFull() && state.nextOffset() < isolation.end(view);
    }

    /** Estimates the bytes that are available to the group, up to a limit. */
    long bytes(int max) {
      PartitionView view = replica.view();
      try (LogSlice slice =
          view.log().read(leader.view().nextOffset(), isolation.end(view), max, true)) {
        return slice.sizeInBytes();
      } catch (IOException e) {
        return max; // the records are remote, or the leader reports the same failure
      }
    }

    @Override
    public void published(PartitionView view) {
      if (isReady(view)) {
        wake.run();
      }
    }

    @Override
    public void loaded() {
      published(replica.view());
    }

    @Override
    public boolean awaitsCommits() {
      return true;
    }

    @Override
    public void stopped() {
      wake.run();
    }

    private void close() {
      replica.unwatch(this);
      leader.unwatch(wake);
    }
  }
}
