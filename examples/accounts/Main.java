import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/** Runs three nodes, kills one of them during deposits, and checks the balances. */
public final class Main {
  private static final int ACCOUNTS = 30;

  private record Report(long cents, String consumerNode, String entityNode) {}

  private final Instant deadline = Instant.now().plus(Duration.ofMinutes(5));
  private final DisposableBroker broker;
  private final KafkaProducer<String, Long> producer;
  private long expectedCents;

  private Main(DisposableBroker broker, KafkaProducer<String, Long> producer) {
    this.broker = broker;
    this.producer = producer;
  }

  public static void main(String[] arguments) throws Exception {
    try (DisposableBroker broker =
            DisposableBroker.with()
                .topic("deposits", Node.PARTITIONS)
                .topic("balances", 1)
                .start();
        var producer =
            new KafkaProducer<>(
                broker.clientProperties(), new StringSerializer(), new LongSerializer())) {
      new Main(broker, producer).run();
    }
  }

  private void run() throws Exception {
    Path shared = Files.createTempDirectory("accounts");
    List<Process> nodes = new ArrayList<>();
    try {
      for (String name : List.of(Node.SEED, "node-2", "node-3")) {
        nodes.add(start(name, shared));
      }
      depositUntilLocal(3);
      for (int i = 0; i < 10; i++) {
        deposit();
      }
      // The oldest node also runs the shard coordinator.
      nodes.get(0).destroyForcibly().waitFor();
      System.out.println("Killed " + Node.SEED + ".");
      depositUntilLocal(2);
      System.out.println("No deposit was lost or applied twice.");
    } finally {
      nodes.forEach(node -> node.destroyForcibly().onExit().join());
      Utils.delete(shared.toFile());
    }
  }

  private Process start(String name, Path shared) throws IOException {
    List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of("Node", name, broker.bootstrapServers(), shared.toString()));
    return new ProcessBuilder(command).inheritIO().start();
  }

  /** Pays a larger amount each time, so that a loss and a duplicate can't cancel each other. */
  private void deposit() {
    long cents = 100 + expectedCents / 100;
    for (int i = 0; i < ACCOUNTS; i++) {
      producer.send(new ProducerRecord<>("deposits", "account-" + i, cents));
    }
    producer.flush();
    expectedCents += cents;
  }

  private void depositUntilLocal(int nodeCount) throws InterruptedException {
    while (true) {
      deposit();
      List<Report> reports = awaitBalances();
      Map<String, Integer> counts = new TreeMap<>();
      reports.forEach(report -> counts.merge(report.entityNode(), 1, Integer::sum));
      if (counts.size() == nodeCount
          && reports.stream().allMatch(each -> each.entityNode().equals(each.consumerNode()))) {
        System.out.printf(
            "All accounts run beside their consumers on %d nodes: %s%n", nodeCount, counts);
        return;
      }
    }
  }

  private List<Report> awaitBalances() throws InterruptedException {
    Map<String, Report> latest = new HashMap<>();
    while (latest.values().stream().filter(each -> each.cents() == expectedCents).count()
        < ACCOUNTS) {
      if (Instant.now().isAfter(deadline)) {
        throw new IllegalStateException(
            "Expected local accounts with " + expectedCents + ": " + latest);
      }
      Thread.sleep(500);
      for (var record : broker.contents().records("balances")) {
        String[] fields = record.value().split(" ");
        Report report = new Report(Long.parseLong(fields[0]), fields[1], fields[2]);
        // A partition's former consumer may report late.
        latest.merge(record.key(), report, (old, next) -> next.cents() < old.cents() ? old : next);
      }
    }
    return List.copyOf(latest.values());
  }
}
