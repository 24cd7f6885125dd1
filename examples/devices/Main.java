import akka.Done;
import akka.actor.ActorSystem;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import milena.streams.Brokers;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Starts mosquitto and Milena with the bridge between them, and makes trouble on both sides. */
public final class Main {
  private static final int NODE = 1;

  /** Ctrl-C stops the node, which fails the streams; that is no error. */
  private static volatile boolean isEnding;

  private final ActorSystem system =
      ActorSystem.create(
          "devices",
          ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = ERROR")
              .withFallback(ConfigFactory.load()));
  private final Mosquitto mosquitto;
  private final MilenaCluster milena;

  private Main(Path program) throws Exception {
    mosquitto = new Mosquitto(program);
    mosquitto.start();
    Runtime.getRuntime().addShutdownHook(new Thread(mosquitto::close));
    milena =
        MilenaCluster.builder()
            .nodes(1)
            .config("offsets.topic.num.partitions", "1")
            .config("group.initial.rebalance.delay.ms", "0")
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::closeMilena));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", milena.bootstrapServers()))) {
      admin.createTopics(List.of(topic("readings"), topic("commands"))).all().get();
    }
  }

  public static void main(String[] arguments) {
    boolean stays = List.of(arguments).equals(List.of("--stay"));
    if (!stays && arguments.length > 0) {
      exit(2, "Usage: examples/run devices [--stay]");
    }
    Optional<Path> program = Mosquitto.find();
    if (program.isEmpty()) {
      exit(1, "devices: there is no mosquitto: apt-get install mosquitto mosquitto-clients");
    }
    try {
      Main example = new Main(program.get());
      if (stays) {
        example.stay();
      } else {
        example.makeTrouble();
      }
    } catch (Exception e) {
      if (!isEnding) {
        exit(1, "devices: " + e);
      }
    }
    System.exit(0);
  }

  private void makeTrouble() throws Exception {
    Mqtt session = new Mqtt(mosquitto.port(), "bridge");
    Bridge.run(session, brokers(), system);
    Plant plant = new Plant(mosquitto.port(), system);
    plant.watch(brokers());

    System.out.println("Devices send readings, and get commands.");
    plant.sendReadings();
    plant.sendCommands(brokers());
    plant.awaitAll();

    System.out.println("Mosquitto stops. Commands wait in their topic until it is back.");
    mosquitto.stop();
    plant.sendCommands(brokers());
    mosquitto.start();
    plant.sendReadings();
    plant.awaitAll();

    System.out.println("Milena hangs while readings come, then it crashes with the bridge.");
    milena.pauseNode(NODE);
    plant.sendReadings();
    session.disconnect();
    milena.killNode(NODE);

    System.out.println("Mosquitto restarts with those readings. Milena and the bridge come back.");
    mosquitto.stop();
    mosquitto.start();
    milena.startNode(NODE);
    Bridge.run(new Mqtt(mosquitto.port(), "bridge"), brokers(), system);
    plant.watch(brokers());
    plant.sendCommands(brokers());
    plant.awaitAll();
  }

  private void stay() throws Exception {
    CompletionStage<Done> bridge =
        Bridge.run(new Mqtt(mosquitto.port(), "bridge"), brokers(), system);
    System.out.printf(
        """
        Mosquitto is at 127.0.0.1:%1$d and Milena at %2$s, until Ctrl-C. Try:

          mosquitto_pub -h 127.0.0.1 -p %1$d -q 1 -t readings/7/temperature -m 21.5
          kcat -b %2$s -C -t readings -K ' '

          mosquitto_sub -h 127.0.0.1 -p %1$d -q 1 -t 'commands/#' -v
          echo stop | kcat -b %2$s -P -t commands -k commands/7
        """,
        mosquitto.port(), milena.bootstrapServers());
    bridge.toCompletableFuture().get();
  }

  private Brokers brokers() {
    return milena.node(NODE).brokers();
  }

  private void closeMilena() {
    isEnding = true;
    milena.close();
  }

  private static NewTopic topic(String name) {
    return new NewTopic(name, 1, (short) 1);
  }

  private static void exit(int status, String message) {
    System.err.println(message);
    System.exit(status);
  }
}
