package milena.streams.recipes;

import static milena.streams.StreamsRule.await;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffsetBatch;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.ProducerMessage.MultiMessage;
import milena.streams.ProducerSettings;
import milena.streams.StreamsRule;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.SendProducer;
import milena.streams.testkit.ConsumerResultFactory;
import milena.streams.testkit.ProducerResultFactory;
import milena.streams.testkit.javadsl.ConsumerControlFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The manual's recipes for producers and test doubles. */
public class ProducingRecipesIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private final ActorSystem system = STREAMS.system();
  private final ProducerSettings<String, String> producing = STREAMS.producing();

  @Test
  public void skipsRecordsThatAreTooLarge() throws Exception {
    List<String> values = List.of("a", "x".repeat(2_000_000), "b");

    Attributes skipLarge =
        ActorAttributes.withSupervisionStrategy(
            e -> e instanceof RecordTooLargeException ? Supervision.resume() : Supervision.stop());

    CompletionStage<Done> written =
        Source.from(values)
            .map(value -> new ProducerRecord<String, String>("documents", value))
            .runWith(Producer.plainSink(producing).addAttributes(skipLarge), system);

    await(written);
    SendProducer<String, String> next = new SendProducer<>(producing, system);
    assertEquals(2, await(next.send(new ProducerRecord<>("documents", "c"))).offset());
    await(next.close());
  }

  @Test
  public void sendsFromOutsideAStream() throws Exception {
    SendProducer<String, String> producer = new SendProducer<>(producing, system);
    CompletionStage<RecordMetadata> sent =
        producer.send(new ProducerRecord<>("orders", "customer-1", "order 1"));

    // At shutdown:
    CompletionStage<Done> closed = producer.close();

    await(closed);
    assertEquals(0, sent.toCompletableFuture().getNow(null).offset());
  }

  @Test
  public void testsAStreamWithoutABroker() throws Exception {
    CommittableMessage<String, String> message =
        ConsumerResultFactory.committableMessage(
            new ConsumerRecord<>("orders", 0, 41, "customer-1", "order 1"),
            ConsumerResultFactory.committableOffset("billing", "orders", 0, 41, ""));
    Source<CommittableMessage<String, String>, Consumer.Control> orders =
        ConsumerControlFactory.attachControl(Source.single(message));

    CommittableOffsetBatch committed =
        await(
            orders
                .map(
                    each ->
                        new MultiMessage<>(
                            List.of(new ProducerRecord<>("bills", "bill")),
                            each.committableOffset()))
                .map(envelope -> ProducerResultFactory.multiResult(envelope).passThrough())
                .via(Committer.batchFlow(CommitterSettings.create(system)))
                .runWith(Sink.head(), system));
    assertEquals(
        Map.of(new GroupTopicPartition("billing", "orders", 0), 41L), committed.getOffsets());
  }

  @Test
  public void anAttachedControlDrainsItsStream() throws Exception {
    Consumer.DrainingControl<Done> running =
        ConsumerControlFactory.attachControl(Source.never())
            .toMat(Sink.ignore(), Consumer::createDrainingControl)
            .run(system);
    await(running.drainAndShutdown(system.dispatcher()));
    await(running.isShutdown());
  }
}
