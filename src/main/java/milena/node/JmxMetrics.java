package milena.node;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import milena.metrics.jmx.MetricBeans;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes a node's metrics as MBeans until its actor system terminates. */
final class JmxMetrics implements NodeFeature {
  private static final Duration REFRESH_EVERY = Duration.ofSeconds(2);

  /** An MBean takes 1.5 KB with an exporter's notes on it, so all take a fifth of the heap. */
  private static final int HEAP_BYTES_PER_BEAN = 8_192;

  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  @Override
  public void start(NodeCore core) {
    try {
      MetricBeans beans =
          MetricBeans.register(
              core.metrics(),
              ManagementFactory.getPlatformMBeanServer(),
              System::currentTimeMillis,
              (int) (Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_BEAN),
              !hasAgent());
      var refreshing =
          core.every(
              REFRESH_EVERY, () -> core.blocking().execute(() -> tryTo(beans::refreshIfOld)));
      core.system()
          .getWhenTerminated()
          .thenRun(
              () -> {
                refreshing.cancel();
                tryTo(beans::close);
              });
    } catch (InstanceAlreadyExistsException e) {
      LOG.info(
          "JMX doesn't show node {}: it shows another node of this process.",
          core.config().nodeId());
    } catch (JMException e) {
      LOG.error("JMX can't show the metrics of node {}.", core.config().nodeId(), e);
    }
  }

  /**
   * An exporter gives a total and its per-topic values one name, so dashboards would add them up.
   */
  private static boolean hasAgent() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(option -> option.startsWith("-javaagent:"));
  }

  private interface Work {
    void run() throws JMException;
  }

  private static void tryTo(Work work) {
    try {
      work.run();
    } catch (JMException e) {
      LOG.warn("The MBeans of the metrics are out of date: {}", e.toString());
    }
  }
}
