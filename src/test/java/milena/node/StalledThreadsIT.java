package milena.node;

import static org.junit.Assert.assertEquals;

import akka.actor.typed.javadsl.AskPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import milena.broker.controller.Controller;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.it.fixture.Await;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Blocks some of a node's threads, and checks that unrelated work goes on. */
@Category(Slow.class)
public class StalledThreadsIT extends JUnitSuite {
  private static final int PARTITIONS = 16;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final Semaphore blockedThreads = new Semaphore(0);
  private final Semaphore resume = new Semaphore(0);

  @Test
  public void blockedWritesDoNotDelayAnotherLogDirectory() throws Exception {
    try (MilenaNode node =
            MilenaNode.builder()
                .config("log.dirs", folder.newFolder("slow") + "," + folder.newFolder("fast"))
                .config("num.partitions", "" + PARTITIONS)
                .config("milena.partition-dispatcher.fork-join-executor.parallelism-max", "2")
                .start();
        KafkaProducer<String, String> toSlowDisk = producer(node)) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        send(toSlowDisk, partition).get();
      }
      Map<Boolean, List<PartitionHandle>> isSlow =
          NodeRuns.runOf(node).parts().registry().all().stream()
              .collect(Collectors.partitioningBy(each -> each.directory().path().endsWith("slow")));
      List<Future<RecordMetadata>> delayed = new ArrayList<>();
      try {
        for (PartitionHandle replica : isSlow.get(true)) {
          replica.watch(new BlockingWatcher());
          delayed.add(send(toSlowDisk, replica.id().partition()));
        }
        Await.until("a write blocks", blockedThreads::tryAcquire);

        // Each new connection gets the next event loop.
        for (PartitionHandle replica : isSlow.get(false)) {
          try (KafkaProducer<String, String> toFastDisk = producer(node)) {
            assertEquals(1, send(toFastDisk, replica.id().partition()).get().offset());
          }
        }
        assertEquals(PARTITIONS / 2, delayed.stream().filter(each -> !each.isDone()).count());
      } finally {
        resume.release();
      }
      for (Future<RecordMetadata> each : delayed) {
        assertEquals(1, each.get().offset());
      }
    }
  }

  @Test
  public void votersWithBusyActorsStillReachTheControllerAndCommit() {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .nodes(3)
            .config("controller.quorum.election.timeout.ms", "8000")
            .config("milena.akka.actor.default-dispatcher.fork-join-executor.parallelism-max", "2")
            .start()) {
      int controller = cluster.controllerId();
      List<BrokerParts> followers =
          cluster.nodeIds().stream()
              .filter(id -> id != controller)
              .map(id -> NodeRuns.runOf(cluster.node(id)).parts())
              .toList();
      try {
        for (BrokerParts follower : followers) {
          for (int thread = 0; thread < 2; thread++) {
            follower.core().dispatcher("akka.actor.default-dispatcher").execute(this::block);
            Await.until("a thread blocks", blockedThreads::tryAcquire);
          }
        }
        for (BrokerParts follower : followers) {
          CompletableFuture<Controller.ProducerIdBlock> reply = allocateProducerIds(follower);
          Await.until("the controller replies", reply::isDone);
          assertEquals(Errors.NONE, reply.join().outcome().toError());
        }
      } finally {
        resume.release();
      }
    }
  }

  private static CompletableFuture<Controller.ProducerIdBlock> allocateProducerIds(
      BrokerParts broker) {
    NodeCore core = broker.core();
    return AskPattern.<Controller.Command, Controller.ProducerIdBlock>ask(
            core.controller(),
            replyTo ->
                new Controller.AllocateProducerIds(
                    core.config().nodeId(), broker.registration().epoch(), replyTo, null),
            Await.LIMIT,
            core.system().scheduler())
        .toCompletableFuture();
  }

  private void block() {
    blockedThreads.release();
    resume.acquireUninterruptibly();
    resume.release();
  }

  private static KafkaProducer<String, String> producer(MilenaNode node) {
    return new KafkaProducer<>(
        node.clientProperties(), new StringSerializer(), new StringSerializer());
  }

  private static Future<RecordMetadata> send(
      KafkaProducer<String, String> producer, int partition) {
    return producer.send(new ProducerRecord<>("topic", partition, null, "value"));
  }

  /** Blocks the replica between its write and its response, as a stalled disk would. */
  private final class BlockingWatcher implements PartitionHandle.Watcher {
    @Override
    public void published(PartitionView view) {
      block();
    }

    @Override
    public void stopped() {}
  }
}
