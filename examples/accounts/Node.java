import akka.Done;
import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.sharding.external.ExternalShardAllocationStrategy;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.pattern.Patterns;
import akka.stream.KillSwitches;
import akka.stream.RestartSettings;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.RestartSource;
import akka.util.Timeout;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.streams.AutoSubscription;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerSettings;
import milena.streams.ParallelSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.cluster.sharding.KafkaClusterSharding;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Processor;
import milena.streams.javadsl.SendProducer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * One process of the service: it consumes some partitions, and hosts the accounts of their keys.
 */
public final class Node {
  static final int PARTITIONS = 6;
  static final String SEED = "node-1";

  private final ActorSystem<?> system;
  private final String name;
  private final ActorRef<Account.Deposit> accounts;
  private final ConsumerSettings<String, Long> consuming;
  private final SendProducer<String, String> producer;

  private Node(ActorSystem<?> system, String name, String servers) {
    this.system = system;
    this.name = name;
    var byPartition =
        KafkaClusterSharding.get(system)
            .messageExtractorNoEnvelope(PARTITIONS, Account.Deposit::account);
    var byConsumer =
        new ExternalShardAllocationStrategy(
            system, Account.TYPE.name(), Timeout.create(Duration.ofSeconds(5)));
    accounts =
        ClusterSharding.get(system)
            .init(
                Entity.of(Account.TYPE, entity -> Account.create(entity.getEntityId(), name))
                    .withMessageExtractor(byPartition)
                    .withAllocationStrategy(byConsumer));
    consuming =
        ConsumerSettings.create(system, new StringDeserializer(), new LongDeserializer())
            .withBootstrapServers(servers)
            .withGroupId("accounts")
            .withPartitionAssignmentStrategyCooperativeStickyAssignor();
    producer =
        new SendProducer<>(
            ProducerSettings.create(system, new StringSerializer(), new StringSerializer())
                .withBootstrapServers(servers),
            system);
  }

  /** Takes the node's name, the bootstrap servers and the directory that all nodes share. */
  public static void main(String[] arguments) throws Exception {
    ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "bank",
            ConfigFactory.parseMap(Map.of("journal.directory", arguments[2]))
                .withFallback(ConfigFactory.load("node")));
    Node node = new Node(system, arguments[0], arguments[1]);
    Cluster.get(system).registerOnMemberUp(node::consume);
    Cluster.get(system).joinSeedNodes(List.of(node.findSeed(Path.of(arguments[2]))));
  }

  private void consume() {
    AutoSubscription deposits =
        Subscriptions.topics("deposits")
            .withRebalanceListener(
                Adapter.toClassic(
                    KafkaClusterSharding.get(system).rebalanceListener(Account.TYPE)));
    SharedKillSwitch stop = KillSwitches.shared("deposits");
    CompletionStage<Done> ended =
        RestartSource.onFailuresWithBackoff(
                RestartSettings.create(Duration.ofSeconds(1), Duration.ofSeconds(10), 0.2),
                () ->
                    Consumer.committableSource(consuming, deposits)
                        .via(stop.flow())
                        .via(Processor.parallelByKey(ParallelSettings.create(100), this::process))
                        .via(Committer.flow(CommitterSettings.create(system))))
            .run(system);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "drain-deposits",
            () -> {
              stop.shutdown();
              return ended;
            });
  }

  private CompletionStage<?> process(ConsumerRecord<String, Long> record) {
    // Messages to a moving or dead shard can be lost. Failing the stream would cause a rebalance.
    return Patterns.retry(() -> deposit(record), 30, system.executionContext())
        .thenApply(balance -> balance.cents() + " " + name + " " + balance.node())
        .thenCompose(line -> producer.send(new ProducerRecord<>("balances", record.key(), line)));
  }

  private CompletionStage<Account.Balance> deposit(ConsumerRecord<String, Long> record) {
    return AskPattern.ask(
        accounts,
        replyTo -> new Account.Deposit(record.key(), record.offset(), record.value(), replyTo),
        Duration.ofSeconds(3),
        system.scheduler());
  }

  /** Stands in for service discovery, since the nodes listen on random ports. */
  private Address findSeed(Path directory) throws Exception {
    Path file = directory.resolve("seed");
    if (name.equals(SEED)) {
      Files.move(Files.writeString(directory.resolve("seed.tmp"), "" + system.address()), file);
    }
    while (!Files.exists(file)) {
      Thread.sleep(50);
    }
    return AddressFromURIString.parse(Files.readString(file));
  }
}
