package milena.kafka.api.admin.config;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import milena.client.BrokerClient;
import milena.common.config.LogConfig;
import milena.kafka.api.data.LocalTopics;
import milena.metadata.ConfigChange;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** When a change of the encryption key is answered. */
public class KeyReadinessTest extends JUnitSuite {
  private final Queue<String> shown = new ConcurrentLinkedQueue<>(List.of("", "old", "new", "x"));
  private final BrokerClient broker = (id, request, version, timeout) -> completedFuture(showing());

  @Test
  public void theResponseWaitsUntilTheBrokerShowsTheKey() {
    set(broker, LogConfig.ENCRYPTION_KEY).join();
    assertEquals(List.of("x"), List.copyOf(shown));
  }

  @Test
  public void theResponseWaitsUntilTheBrokerHasDroppedTheKey() {
    for (ConfigChange.Op op :
        List.of(
            new ConfigChange.Op(LogConfig.ENCRYPTION_KEY, ConfigChange.Kind.SET, ""),
            new ConfigChange.Op(LogConfig.ENCRYPTION_KEY, ConfigChange.Kind.DELETE, null))) {
      shown.clear();
      shown.addAll(List.of("old", "old", "", "x"));
      change(broker, op).join();
      assertEquals(op.toString(), List.of("x"), List.copyOf(shown));
    }
  }

  @Test
  public void otherSettingsAndBrokersThatAreDownDelayNothing() {
    assertTrue(set(broker, "retention.ms").isDone());
    assertEquals(4, shown.size());
    assertTrue(set(BrokerClient.NONE, LogConfig.ENCRYPTION_KEY).isDone());
  }

  private ApiMessage showing() {
    String key = shown.remove();
    ConfigSource source = key.isEmpty() ? ConfigSource.DEFAULT_CONFIG : ConfigSource.TOPIC_CONFIG;
    DescribeConfigsResult result =
        new DescribeConfigsResult()
            .setConfigs(
                List.of(
                    new DescribeConfigsResourceResult()
                        .setValue(key)
                        .setConfigSource(source.id())));
    return new DescribeConfigsResponseData().setResults(List.of(result));
  }

  private static CompletableFuture<Void> set(BrokerClient brokers, String setting) {
    return change(brokers, new ConfigChange.Op(setting, ConfigChange.Kind.SET, "new"));
  }

  private static CompletableFuture<Void> change(BrokerClient brokers, ConfigChange.Op op) {
    ConfigChange change =
        new ConfigChange(new ConfigResource(ConfigResource.Type.TOPIC, "t"), false, List.of(op));
    return new KeyReadiness(new LocalTopics().partitions().images(), brokers)
        .await(List.of(change))
        .toCompletableFuture();
  }
}
