package milena.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.ProducerIdAndEpoch;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import org.apache.kafka.common.protocol.Errors;

/** Commits rising offsets of one partition for a group of its own, and keeps fetching them. */
final class OffsetCommitter {
  final String group;
  private final SimulatedClients clients;
  private final ReplicationWorld world;
  private final int partition;
  private final Map<Long, ProducerIdAndEpoch> transactions = new HashMap<>();
  private long position;
  private long acknowledged = -1;

  OffsetCommitter(SimulatedClients clients, String group, int partition) {
    this.clients = clients;
    this.world = clients.world;
    this.group = group;
    this.partition = partition;
    world.happenings.every(150, this::fetch);
  }

  /**
   * @param transaction null for none
   */
  CommitOffsets next(ProducerIdAndEpoch transaction) {
    transactions.put(++position, transaction);
    OffsetToCommit one =
        new OffsetToCommit(ReplicationWorld.TOPIC, "t", partition, position, -1, "");
    return new CommitOffsets("", null, -1, -1, List.of(one), true);
  }

  /** The last offset is committed. */
  void onCommitted() {
    acknowledged = position;
  }

  static Errors errorOf(GroupResponse response) {
    return response instanceof OffsetsCommitted committed
        ? committed.error()
        : ((GroupResponse.Rejected) response).error();
  }

  void commitForever() {
    CommitOffsets commit = next(null);
    clients.<GroupResponse>call(
        ReplicationWorld.OFFSETS,
        (broker, reply) ->
            clients.coordinatorsOn(broker).groups.ask(group, commit).thenAccept(reply),
        response -> {
          boolean isCommitted = response != null && errorOf(response) == Errors.NONE;
          if (isCommitted) {
            onCommitted();
          }
          if (clients.goesOnAfter(group, isCommitted)) {
            world.happenings.in(clients.random.nextInt(200), this::commitForever);
          }
        });
  }

  /** Asks the true leader. As in Kafka, a deposed one responds from what it has. */
  private void fetch() {
    long least = acknowledged;
    OffsetQuery query = new OffsetQuery(ReplicationWorld.TOPIC, "t", partition);
    FetchOffsets request = new FetchOffsets(List.of(query), true, null, -1);
    clients.<GroupResponse>call(
        world.quorum.image(),
        ReplicationWorld.OFFSETS,
        (broker, reply) ->
            clients.coordinatorsOn(broker).groups.ask(group, request).thenAccept(reply),
        response -> {
          if (response instanceof OffsetsFetched fetched
              && fetched.offsets().get(0).error() == Errors.NONE) {
            long offset = fetched.offsets().get(0).offset();
            world.compaction.fetchedOffset(offset, least, transactions.get(offset));
          }
        });
  }
}
