package milena.testkit.junit5;

import java.util.Map;
import java.util.function.Function;
import milena.node.MilenaNode;
import milena.testkit.Contents;
import milena.testkit.DisposableBroker;
import milena.testkit.Faults;
import milena.testkit.MilenaCluster;

/** The broker that a {@link MilenaTest} asks for. It needs neither JUnit nor Spring. */
final class AskedBroker {
  /** What a test can get of its broker, as a parameter or as a bean. */
  static final Map<Class<?>, Function<DisposableBroker, Object>> PARTS =
      Map.of(
          DisposableBroker.class, broker -> broker,
          MilenaNode.class, DisposableBroker::node,
          MilenaCluster.class, DisposableBroker::cluster,
          Faults.class, DisposableBroker::faults,
          Contents.class, DisposableBroker::contents);

  private AskedBroker() {}

  /**
   * @throws IllegalArgumentException when the annotation has a mistake
   */
  static DisposableBroker start(MilenaTest asked) {
    DisposableBroker.Plan plan = DisposableBroker.with().nodes(asked.nodes());
    for (String setting : asked.config()) {
      int equals = setting.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("'" + setting + "' is not NAME=VALUE.");
      }
      plan.config(setting.substring(0, equals), setting.substring(equals + 1));
    }
    for (String topic : asked.topics()) {
      int colon = topic.indexOf(':');
      try {
        plan.topic(
            colon < 0 ? topic : topic.substring(0, colon),
            colon < 0 ? 1 : Integer.parseInt(topic.substring(colon + 1)));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("'" + topic + "' is not NAME:PARTITIONS.", e);
      }
    }
    return plan.start();
  }
}
