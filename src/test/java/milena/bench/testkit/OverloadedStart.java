package milena.bench.testkit;

import java.io.BufferedReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.node.FreePorts;
import milena.testing.Programs;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * One round of overload.sh: starts three nodes, produces for a while, and exits with 0 if there was
 * no election meanwhile. Arguments: SECONDS [NAME=VALUE...].
 */
public final class OverloadedStart {
  private static final long BEGAN_NANOS = System.nanoTime();

  public static void main(String[] arguments) {
    int seconds = Integer.parseInt(arguments[0]);
    List<String> settings = Arrays.asList(arguments).subList(1, arguments.length);
    try {
      boolean isDev = System.getProperty("script") != null;
      System.exit((isDev ? dev(seconds, settings) : kit(seconds, settings)) ? 0 : 1);
    } catch (Exception e) {
      e.printStackTrace();
      System.out.println("Result: FAILED with " + e);
      System.exit(1);
    }
  }

  private static boolean kit(int seconds, List<String> settings) throws Exception {
    MilenaCluster.Builder builder = MilenaCluster.builder().nodes(3);
    settings.forEach(each -> builder.config(each.split("=")[0], each.split("=", 2)[1]));
    try (MilenaCluster cluster = builder.start()) {
      return keepsController(cluster.bootstrapServers(), seconds);
    }
  }

  private static boolean dev(int seconds, List<String> settings) throws Exception {
    int port = FreePorts.withOffsets(0, 1, 2, 100, 101, 102);
    List<String> command = new ArrayList<>(List.of(System.getProperty("script"), "dev"));
    command.addAll(List.of("--nodes=3", "--port=" + port, "--data=" + System.getProperty("data")));
    settings.forEach(each -> command.add("--set=" + each));
    Process dev = Programs.command(command).redirectErrorStream(true).start();
    CompletableFuture<Void> up = new CompletableFuture<>();
    new Thread(() -> relay(dev.inputReader(), up)).start();
    try {
      up.get(5, TimeUnit.MINUTES);
      return keepsController("127.0.0.1:" + port, seconds);
    } finally {
      List<ProcessHandle> nodes = dev.descendants().toList();
      nodes.forEach(ProcessHandle::destroyForcibly);
      dev.toHandle().destroyForcibly();
    }
  }

  private static void relay(BufferedReader output, CompletableFuture<Void> up) {
    output
        .lines()
        .peek(System.out::println)
        .filter(line -> line.contains("Milena is up"))
        .forEach(line -> up.complete(null));
    up.completeExceptionally(new IllegalStateException("dev has exited"));
  }

  /** Each election raises the epoch of the metadata quorum, even if the same node wins. */
  private static boolean keepsController(String servers, int seconds) throws Exception {
    long startS = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - BEGAN_NANOS);
    Map<String, Object> client = Map.of("bootstrap.servers", servers);
    try (Admin admin = Admin.create(client);
        var producer =
            new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      long first = epoch(admin);
      admin.createTopics(List.of(new NewTopic("load", 6, (short) 3))).all().get();
      long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      int records = 0;
      do {
        producer.send(new ProducerRecord<>("load", "" + records++, "x".repeat(1000))).get();
      } while (System.nanoTime() - untilNanos < 0);
      long last = epoch(admin);
      System.out.printf(
          "Result: %s, up after %d s, %d records, epoch %d to %d%n",
          first == last ? "ok" : "LOST ITS CONTROLLER", startS, records, first, last);
      return first == last;
    }
  }

  private static long epoch(Admin admin) throws Exception {
    return admin.describeMetadataQuorum().quorumInfo().get().leaderEpoch();
  }
}
