package milena.client.network;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.MetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;

/**
 * Holds Kafka's network client and the metrics that it needs. It is built by reflection, because
 * kafka-clients 4.4 has moved LogContext and added parameters to the constructor of 4.3.
 */
public record Network(NetworkClient client, Metrics metrics, PortConfig config)
    implements AutoCloseable {
  /**
   * May block, to read key stores and to log in to Kerberos or an OAuth server.
   *
   * @param responseBytesMax a larger response closes its connection
   * @throws KafkaException when that fails
   */
  public static Network create(PortConfig config, String clientId, long responseBytesMax) {
    Method channelFactory =
        Arrays.stream(ClientUtils.class.getMethods())
            .filter(method -> method.getName().equals("createChannelBuilder"))
            .findFirst()
            .orElseThrow();
    try {
      Class<?> logType = channelFactory.getParameterTypes()[2];
      Object log = logType.getConstructor(String.class).newInstance("[" + clientId + "] ");
      Object channels = channelFactory.invoke(null, config, Time.SYSTEM, log);
      Metrics metrics = new Metrics();
      Selector selector =
          Selector.class
              .getConstructor(
                  int.class,
                  long.class,
                  Metrics.class,
                  Time.class,
                  String.class,
                  Map.class,
                  boolean.class,
                  ChannelBuilder.class,
                  logType)
              .newInstance(
                  (int) Math.min(responseBytesMax, Integer.MAX_VALUE),
                  config.getLong("connections.max.idle.ms"),
                  metrics,
                  Time.SYSTEM,
                  "client",
                  Map.of(),
                  false,
                  channels,
                  log);
      return new Network(client(selector, config, clientId, log), metrics, config);
    } catch (ReflectiveOperationException e) {
      Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
      throw cause instanceof KafkaException known ? known : new KafkaException(cause);
    }
  }

  private static NetworkClient client(
      Selector selector, PortConfig config, String clientId, Object log)
      throws ReflectiveOperationException {
    Constructor<?> constructor =
        Arrays.stream(NetworkClient.class.getConstructors())
            .filter(each -> each.getParameterTypes()[1] == MetadataUpdater.class)
            .findFirst()
            .orElseThrow();
    List<Object> arguments =
        new ArrayList<>(
            List.of(
                selector,
                new ManualMetadataUpdater(),
                clientId,
                config.getInt("max.in.flight.requests.per.connection"),
                config.getLong("reconnect.backoff.ms"),
                config.getLong("reconnect.backoff.max.ms"),
                config.getInt("send.buffer.bytes"),
                config.getInt("receive.buffer.bytes"),
                config.getInt("request.timeout.ms"),
                config.getLong("socket.connection.setup.timeout.ms"),
                config.getLong("socket.connection.setup.timeout.max.ms"),
                Time.SYSTEM,
                true,
                new ApiVersions(),
                log,
                MetadataRecoveryStrategy.NONE));
    if (constructor.getParameterCount() > arguments.size()) {
      // Since 4.4: no bootstrap by the client itself, and no check of the cluster id.
      Class<?> bootstrap = constructor.getParameterTypes()[arguments.size()];
      arguments.add(bootstrap.getField("DISABLED").get(null));
      arguments.add(false);
    }
    return (NetworkClient) constructor.newInstance(arguments.toArray());
  }

  @Override
  public void close() {
    client.close();
    metrics.close();
  }
}
