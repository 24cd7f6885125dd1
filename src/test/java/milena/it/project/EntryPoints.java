package milena.it.project;

import akka.actor.ActorSystem;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.testkit.DisposableBroker;
import milena.testkit.MilenaCluster;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.LoggerFactory;

/**
 * Makes the first calls of an application that its arguments name, and prints each outcome. It
 * exits only if they leave no thread behind.
 */
public final class EntryPoints {
  private EntryPoints() {}

  public static void main(String[] calls) throws IOException {
    for (String call : calls) {
      try {
        run(call);
        System.out.println(call + ": ok");
      } catch (RuntimeException | LinkageError e) {
        System.out.println(call + ": " + e);
      }
    }
  }

  private static void run(String call) throws IOException {
    switch (call) {
      case "log" -> LoggerFactory.getLogger("shop").debug("hello");
      case "system" -> ActorSystem.create().terminate();
      // The check of the libraries comes before that of the addresses.
      case "connect" -> Brokers.connect("", new Properties());
      case "consumer" ->
          ConsumerSettings.create(
              ConfigFactory.empty(), new StringDeserializer(), new StringDeserializer());
      case "producer" ->
          ProducerSettings.create(
              ConfigFactory.empty(), new StringSerializer(), new StringSerializer());
      case "kit" -> DisposableBroker.with().start().close();
      case "cluster" -> MilenaCluster.builder().nodes(3).start().close();
      case "schemas" -> DisposableBroker.with().schemas().start().close();
      case "node" -> {
        Path data = Files.createTempDirectory("milena-node");
        try {
          MilenaNode.builder().dataDir(data).start().close();
        } finally {
          Utils.delete(data.toFile());
        }
      }
      default -> throw new IllegalArgumentException(call);
    }
  }
}
