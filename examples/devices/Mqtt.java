import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akka.Done;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.util.concurrent.CompletionStage;
import org.reactivestreams.Subscriber;

/**
 * A session at an MQTT broker on this machine, with QoS 1 both ways. It reconnects by itself, and
 * the broker keeps its messages while it is away.
 */
final class Mqtt {
  private final Mqtt3AsyncClient client;

  Mqtt(int port, String clientId) {
    client =
        Mqtt3Client.builder()
            .serverHost("127.0.0.1")
            .serverPort(port)
            .identifier(clientId)
            .automaticReconnect()
            .initialDelay(100, MILLISECONDS)
            .maxDelay(1_000, MILLISECONDS)
            .applyAutomaticReconnect()
            .buildAsync();
  }

  /**
   * Connects, subscribes, and runs the messages into the sink. The broker sends a message again
   * after each reconnect until the sink calls its {@code acknowledge()}.
   */
  <T> T connect(String filter, Sink<Mqtt3Publish, T> sink, ActorSystem system) {
    Pair<Subscriber<Mqtt3Publish>, T> stream =
        Source.<Mqtt3Publish>asSubscriber().toMat(sink, Keep.both()).run(system);
    // The client acknowledges and drops a message that nobody listens for. So we listen before we
    // connect, and autoConnect() keeps listening when the stream has failed.
    client
        .toRx()
        .publishes(MqttGlobalPublishFilter.ALL, /* manualAcknowledgement= */ true)
        .publish()
        .autoConnect()
        .subscribe(stream.first());
    client.connectWith().cleanSession(false).send().join();
    client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send().join();
    return stream.second();
  }

  /** Completes when the broker has acknowledged the message, however long the broker is away. */
  CompletionStage<Done> publish(String name, byte[] payload) {
    return client
        .publishWith()
        .topic(name)
        .payload(payload)
        .qos(MqttQos.AT_LEAST_ONCE)
        .send()
        .thenApply(acknowledged -> Done.done());
  }

  void disconnect() {
    client.disconnect().join();
  }
}
