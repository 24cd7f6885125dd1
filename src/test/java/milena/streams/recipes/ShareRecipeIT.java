package milena.streams.recipes;

import static milena.streams.StreamsRule.await;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.StreamsRule;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.ShareConsumer;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The manual's recipe for share groups. */
@Category(Slow.class)
public class ShareRecipeIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private final Queue<String> attempts = new ConcurrentLinkedQueue<>();

  @Test
  public void aFailedJobIsDeliveredAgain() throws Exception {
    ActorSystem system = STREAMS.system();
    Brokers brokers = STREAMS.node().brokers();
    String topic = STREAMS.topic(1);
    try (Admin admin = STREAMS.admin()) {
      ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                  List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
    await(STREAMS.write(topic, List.of("job")));

    ConsumerSettings<String, String> sharing =
        ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
            .withGroupId("workers");

    DrainingControl<Done> running =
        ShareConsumer.source(sharing, topic)
            .mapAsyncUnordered(
                100,
                message ->
                    work(message.record())
                        .thenCompose(done -> message.accept())
                        .exceptionallyCompose(failure -> message.release()))
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(system);

    StreamsRule.until("the second attempt", () -> attempts.size() == 2);
    await(running.drainAndShutdown(system.dispatcher()));
    assertEquals(List.of("job 1", "job 2"), List.copyOf(attempts));
  }

  private CompletionStage<Done> work(ConsumerRecord<String, String> record) {
    short delivery = record.deliveryCount().orElseThrow();
    attempts.add(record.value() + " " + delivery);
    return delivery == 1
        ? CompletableFuture.failedFuture(new IllegalStateException("The first attempt fails"))
        : CompletableFuture.completedFuture(Done.getInstance());
  }
}
