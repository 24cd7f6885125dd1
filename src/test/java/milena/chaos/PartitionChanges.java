package milena.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves replicas between the nodes all the while, and deletes records that all groups have read, up
 * to an offset that is mostly inside a batch.
 */
final class PartitionChanges extends Changes {
  private static final int REPLICAS_MIN = 2;
  private static final int REPLICAS_MAX = 3;

  private final Admin admin;
  private final History history;
  private final List<TopicPartition> partitions;
  private final List<Integer> nodes;
  private final Random random;
  private int moves;
  private int deletions;

  PartitionChanges(
      Admin admin,
      History history,
      List<TopicPartition> partitions,
      List<Integer> nodes,
      Random random,
      Consumer<String> diary) {
    super(random, diary);
    this.admin = admin;
    this.history = history;
    this.partitions = partitions;
    this.nodes = nodes;
    this.random = random;
  }

  String told() {
    return moves + " moves, " + deletions + " deletions of records";
  }

  @Override
  void change() throws InterruptedException {
    TopicPartition partition = partitions.get(random.nextInt(partitions.size()));
    if (random.nextBoolean()) {
      move(partition);
    } else {
      deleteRecords(partition);
    }
  }

  private void move(TopicPartition partition) throws InterruptedException {
    List<Integer> shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, random);
    int replicas = REPLICAS_MIN + random.nextInt(REPLICAS_MAX - REPLICAS_MIN + 1);
    NewPartitionReassignment wanted =
        new NewPartitionReassignment(List.copyOf(shuffled.subList(0, replicas)));
    if (failure(admin.alterPartitionReassignments(Map.of(partition, Optional.of(wanted))).all())
        == null) {
      moves++;
    }
  }

  private void deleteRecords(TopicPartition partition) throws InterruptedException {
    long read = history.committedByAll(partition);
    if (read == 0 || partition.topic().equals(TieredTopics.WHOLE)) {
      return;
    }
    long before = read - random.nextInt((int) Math.min(read, 10));
    history.deleting(partition, before);
    if (failure(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before))).all())
        == null) {
      history.deleted(partition, before);
      deletions++;
    }
  }
}
