package milena.bench.load;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;

/** Waits up to two minutes for a state of the cluster. */
final class ClusterWait {
  private ClusterWait() {}

  static void brokers(Admin admin, int count) throws Exception {
    until(count + " brokers", () -> admin.describeCluster().nodes().get().size() == count);
  }

  static void inSync(Admin admin, String topic, int replicas) throws Exception {
    until(
        replicas + " in-sync replicas of " + topic,
        () ->
            admin
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .stream()
                .allMatch(each -> each.isr().size() == replicas));
  }

  private static void until(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (System.nanoTime() < deadline) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (ExecutionException notYet) {
        // The broker's metadata is behind, or it is restarting.
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("Timed out waiting for " + what);
  }
}
