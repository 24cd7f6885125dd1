package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import milena.broker.controller.MirrorCommands;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.common.config.MirrorConfig;
import milena.metadata.ClusterImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.StoppedPartition;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.OverlapCheck;
import milena.mirror.core.RecordProgress;
import milena.mirror.runtime.source.SourceClient;
import milena.mirror.runtime.source.SourceLeader;
import milena.mirror.runtime.source.SourceOverlap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Time;

/** Compares a mirror's records with the source's for a few seconds, at its leader. It blocks. */
final class RecordComparison {
  private static final long STEP_MS = 3_000;

  private RecordComparison() {}

  static RecordProgress atLeader(MirrorContext context, MirrorQuery query) {
    TopicPartition at = new TopicPartition(query.subject(), query.partition());
    MirrorQuery ofLeader =
        MirrorQuery.records(MirrorQuery.Type.LED_RECORDS, query.source(), at, query.offset());
    return context
        .askLeaders(
            mirrorOf(context, query).map(MirrorTopic::topic).stream(),
            ofLeader,
            RecordProgress[].class)
        .stream()
        .flatMap(Arrays::stream)
        .findFirst()
        .orElseThrow(
            () ->
                Errors.LEADER_NOT_AVAILABLE.exception(
                    "the records of %s can't be read from both clusters, or the source's log is shorter"
                        .formatted(at)));
  }

  /** Returns nothing unless this broker leads the partition. */
  static List<RecordProgress> ifLeading(
      MirrorContext context, MirrorQuery query, SourceClient client) {
    return mirrorOf(context, query)
        .map(
            mirror ->
                context
                    .replicas()
                    .find(new TopicIdPartition(mirror.topic().id(), query.partition())))
        .filter(replica -> replica.view().leading())
        .map(replica -> compare(context, replica, query.offset(), client))
        .stream()
        .toList();
  }

  /** Names the led partitions of suspected topics that are found to lack no tombstones. */
  static List<String> withAllTombstones(
      MirrorContext context, MirrorQuery query, SourceClient client) {
    ClusterImage image = context.image();
    long deadlineMs = Time.SYSTEM.hiResClockMs() + query.sourceTimeoutMs();
    SourceQueries shown = SourceQueries.open(client, STEP_MS);
    List<String> complete = new ArrayList<>();
    for (MirrorTopic mirror :
        MirrorSource.require(image, query.source()).topics(image, query.subject())) {
      for (PartitionHandle replica : context.led(mirror.topic()).toList()) {
        if (mirror.config().mayLackTombstones()
            && shown.shows(mirror.name())
            && Time.SYSTEM.hiResClockMs() < deadlineMs) {
          Logs logs = Logs.of(context, replica, client);
          if (!logs.overlap.mayLackTombstones(logs.leader, logs.start, deadlineMs)) {
            complete.add(replica.view().name().toString());
          }
        }
      }
    }
    return complete;
  }

  /** The offsets of a partition that both clusters should have. */
  private record Logs(SourceOverlap overlap, SourceLeader leader, long start, long end) {
    static Logs of(MirrorContext context, PartitionHandle replica, SourceClient client) {
      PartitionView view = replica.view();
      long end = view.promotionOffset() < 0 ? view.highWatermark() : view.promotionOffset();
      String topic = view.name().topic();
      SourceQueries queries = new SourceQueries(client, await(client.metadata(List.of(topic))));
      Long sourceStart =
          await(
                  queries.offsets(
                      Set.of(topic),
                      ListOffsetsRequest.EARLIEST_TIMESTAMP,
                      IsolationLevel.READ_UNCOMMITTED,
                      STEP_MS))
              .get(view.name());
      if (sourceStart == null) {
        throw Errors.LEADER_NOT_AVAILABLE.exception();
      }
      long start = Math.max(sourceStart, view.log().logStartOffset());
      return new Logs(
          new SourceOverlap(client, replica, end, context.blocking()),
          SourceLeader.allIn(queries.metadata()).get(view.name()),
          start,
          end);
    }
  }

  private static RecordProgress compare(
      MirrorContext context, PartitionHandle replica, long from, SourceClient client) {
    PartitionView view = replica.view();
    Logs logs = Logs.of(context, replica, client);
    long end = logs.end;
    long deadlineMs = Time.SYSTEM.hiResClockMs() + STEP_MS;
    long offset = Math.max(from, logs.start);
    while (offset < end && Time.SYSTEM.hiResClockMs() < deadlineMs) {
      OverlapCheck.Comparison result = await(logs.overlap.compare(logs.leader, offset, true));
      if (result.diverges()) {
        // As after the fetcher's own check. Otherwise neither health nor a promotion would know.
        var stop =
            new StoppedPartition(view.id(), view.leaderEpoch(), MirrorConfig.StopReason.DIVERGED);
        context.commit(replyTo -> new MirrorCommands.StopMirrors(List.of(stop), replyTo));
        return new RecordProgress(true, result.offset(), end);
      }
      offset = result.offset();
    }
    return new RecordProgress(false, offset, end);
  }

  private static Optional<MirrorTopic> mirrorOf(MirrorContext context, MirrorQuery query) {
    ClusterImage image = context.image();
    return MirrorSource.require(image, query.source()).topic(image, query.subject());
  }
}
