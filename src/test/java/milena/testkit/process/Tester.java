package milena.testkit.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import milena.node.MilenaNode;
import milena.testkit.DisposableBroker;
import milena.testkit.MilenaCluster;

/**
 * A program with nothing but {@code milena-test}. It answers each line with one, and closes
 * nothing.
 */
final class Tester {
  private static DisposableBroker broker;

  private Tester() {}

  public static void main(String[] arguments) throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = lines.readLine()) != null; ) {
      try {
        System.out.println(respond(line));
      } catch (RuntimeException e) {
        System.out.println(e);
      }
    }
  }

  private static Object respond(String line) {
    switch (line) {
      case "broker":
        broker = DisposableBroker.with().topic("orders", 3).start();
        return broker.bootstrapServers();
      case "broker with a GC log":
        System.setProperty("milena.test.options", "-Xlog:gc");
        return respond("broker");
      case "paused cluster":
        MilenaCluster cluster = MilenaCluster.builder().nodes(3).start();
        cluster.awaitInSync();
        cluster.pauseNode(2);
        return cluster.bootstrapServers();
      case "schemas":
        broker = DisposableBroker.with().schemas().start();
        return broker.node().schemaRegistryUrl() + " " + broker.schemaRegistryUrl();
      case "decode":
        return broker.contents().awaitRecords("orders", 1).get(0).valueJson();
      case "address":
        return broker.node().bootstrapServers();
      case "close twice":
        broker.close();
        broker.close();
        broker.node().close();
        return "closed";
      case "wrong setting":
        return DisposableBroker.with().config("num.partitions", "many").start();
      case "wrong topic":
        return DisposableBroker.with().topic("no spaces", 1).start();
      case "streams":
        return broker.node().brokers();
      case "embed":
        return MilenaNode.builder();
      case "reflect":
        return MilenaNode.class.getDeclaredMethods().length
                + MilenaNode.class.getDeclaredFields().length
            > 0;
      default:
        throw new IllegalArgumentException(line);
    }
  }
}
