package milena.streams.parity.alpakka;

import akka.Done;
import akka.NotUsed;
import akka.kafka.AutoSubscription;
import akka.kafka.CommitWhen;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerMessage.Committable;
import akka.kafka.ConsumerMessage.CommittableMessage;
import akka.kafka.ConsumerMessage.TransactionalMessage;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerMessage.Envelope;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscription;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Consumer.Control;
import akka.kafka.javadsl.Consumer.DrainingControl;
import akka.kafka.javadsl.Producer;
import akka.kafka.javadsl.Transactional;
import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.streams.generated.StreamPlan.Opening;
import milena.streams.generated.StreamPlan.Output;
import milena.streams.generated.StreamPlan.Protocol;
import milena.streams.generated.StreamPlan.Step;
import milena.streams.generated.StreamPlan.Topics;
import milena.streams.generated.StreamRun;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Builds the stream of a generated plan. */
public final class GeneratedStream extends StreamRun {
  /** Leaves free slots for partitions that are emitted again. */
  private static final int BREADTH = 16;

  private static final int BLOCKED_ELEMENT = 3;

  private DrainingControl<Done> control;
  private boolean isLongJob;

  @Override
  protected CompletionStage<?> materialize(String member, boolean isJob) {
    isLongJob = isJob && plan.opening() == Opening.LONG_JOB;
    var settings = consuming().withClientId(member);
    settings = isJob ? Settings.completeAtEndOffsets(settings) : settings;
    control =
        plan.output().isTransactional() ? exactlyOnce(settings, member) : atLeastOnce(settings);
    return control.streamCompletion();
  }

  @Override
  protected CompletionStage<?> drain() {
    return control.drainAndShutdown(target.system().dispatcher());
  }

  private DrainingControl<Done> exactlyOnce(ConsumerSettings<String, String> settings, String id) {
    var envelopes =
        Transactional.source(settings, subscription())
            .via(killSwitch.flow())
            .via(this.<TransactionalMessage<String, String>>steps(TransactionalMessage::record))
            .via(this.<TransactionalMessage<String, String>>lastStep(TransactionalMessage::record))
            .map(
                message ->
                    ProducerMessage.single(result(message.record()), message.partitionOffset()));
    return plan.output() == Output.TRANSACTIONAL_SINK
        ? run(envelopes, Transactional.sink(producing(), id))
        : run(envelopes.via(Transactional.flow(producing(), id)), Sink.ignore());
  }

  private DrainingControl<Done> atLeastOnce(ConsumerSettings<String, String> settings) {
    var steps = this.<CommittableMessage<String, String>>steps(CommittableMessage::record);
    return switch (plan.shape()) {
      case ONE_SOURCE ->
          run(
              Consumer.committableSource(settings, subscription())
                  .via(steps)
                  .via(killSwitch.flow()),
              sink());
      case WITH_METADATA ->
          run(
              Consumer.commitWithMetadataSource(settings, subscription(), ConsumerRecord::value)
                  .via(killSwitch.flow())
                  .via(steps),
              sink());
      case MERGED_PARTITIONS ->
          run(
              Consumer.committablePartitionedSource(settings, groupSubscription())
                  .flatMapMerge(BREADTH, partition -> window(partition.second()).via(steps))
                  .via(killSwitch.flow()),
              sink());
      case SINK_PER_PARTITION ->
          run(
              Consumer.committablePartitionedSource(settings, groupSubscription())
                  .mapAsyncUnordered(
                      BREADTH,
                      partition ->
                          window(partition.second()).via(steps).runWith(sink(), materializer))
                  .via(killSwitch.flow()),
              Sink.ignore());
    };
  }

  private <T> Source<T, NotUsed> window(Source<T, NotUsed> partition) {
    return plan.window() == 0 ? partition : partition.take(plan.window());
  }

  private <T> DrainingControl<Done> run(
      Source<T, Control> source, Sink<T, CompletionStage<Done>> sink) {
    return source.toMat(sink, Consumer::createDrainingControl).run(materializer);
  }

  private <M> Flow<M, M, NotUsed> steps(Function<M, ConsumerRecord<String, String>> record) {
    Flow<M, M, NotUsed> flow = Flow.create();
    for (Step step : plan.steps()) {
      flow =
          switch (step) {
            case MAP -> flow.map(message -> message);
            case MAP_ASYNC ->
                flow.mapAsync(
                    8, message -> later(message, record.apply(message).offset() * 7 % 30));
            case SLOW -> flow.map(message -> later(message, 10).join());
            case BOUNDARY -> flow.map(message -> message).async();
            case BUFFER -> flow.buffer(50, OverflowStrategy.backpressure());
            case GROUPED ->
                flow.groupedWithin(25, Duration.ofMillis(300)).mapConcat(group -> group);
            case BY_PARTITION ->
                flow.groupBy(BREADTH, message -> record.apply(message).partition())
                    .mapAsync(2, message -> later(message, 5L * record.apply(message).partition()))
                    .mergeSubstreams();
            case FAILING -> flow.map(message -> unlessPoisoned(message, record.apply(message)));
            case FAILING_ASYNC ->
                flow.mapAsync(
                    4,
                    message ->
                        later(message, 5)
                            .thenApply(same -> unlessPoisoned(message, record.apply(message))));
          };
    }
    return isLongJob
        ? flow.grouped(1_000)
            .mapAsync(1, all -> later(all, application.nextLongStepMs()))
            .mapConcat(all -> all)
        : flow;
  }

  private <M> M unlessPoisoned(M message, ConsumerRecord<String, String> record) {
    application.failIfPoisoned(record.value());
    return message;
  }

  private static <T> CompletableFuture<T> later(T value, long delayMs) {
    return new CompletableFuture<T>().completeOnTimeout(value, delayMs, TimeUnit.MILLISECONDS);
  }

  /** For one materialization. */
  private <M> Flow<M, M, NotUsed> lastStep(Function<M, ConsumerRecord<String, String>> record) {
    AtomicInteger elements = new AtomicInteger();
    return Flow.fromFunction(
        message -> {
          if (plan.opening() == Opening.BLOCKED_STEP
              && elements.incrementAndGet() == BLOCKED_ELEMENT) {
            application.block();
          }
          delivered.add(record.apply(message).value());
          application.process(record.apply(message).value());
          return message;
        });
  }

  private Sink<CommittableMessage<String, String>, CompletionStage<Done>> sink() {
    var messages = this.<CommittableMessage<String, String>>lastStep(CommittableMessage::record);
    var envelopes =
        messages.<Envelope<String, String, Committable>>map(
            message ->
                ProducerMessage.single(result(message.record()), message.committableOffset()));
    return switch (plan.output()) {
      case COMMITTABLE_SINK ->
          envelopes.toMat(Producer.committableSink(producing(), committing()), Keep.right());
      case PRODUCER_FLOW ->
          envelopes
              .via(Producer.flexiFlow(producing()))
              .map(result -> result.passThrough())
              .toMat(Committer.sink(committing()), Keep.right());
      case BY_KEY ->
          Settings.parallelByKey(
                  record ->
                      later(record.value(), record.offset() * 7 % 20)
                          .thenAccept(value -> application.process(unlessPoisoned(value, record))))
              .toMat(Committer.sink(committing()), Keep.right());
      default ->
          messages
              .map(CommittableMessage::committableOffset)
              .toMat(Committer.sink(committing()), Keep.right());
    };
  }

  private ProducerRecord<String, String> result(ConsumerRecord<String, String> record) {
    return new ProducerRecord<>(plan.outputTopic(), record.value());
  }

  private Subscription subscription() {
    return plan.topics() == Topics.ASSIGNED
        ? Subscriptions.assignment(
            IntStream.range(0, plan.partitions())
                .mapToObj(each -> new TopicPartition(plan.inputTopic(), each))
                .collect(Collectors.toSet()))
        : groupSubscription();
  }

  private AutoSubscription groupSubscription() {
    return plan.topics() == Topics.BY_PATTERN
        ? Subscriptions.topicPattern(plan.inputTopic() + ".*")
        : Subscriptions.topics(plan.inputTopic());
  }

  private ConsumerSettings<String, String> consuming() {
    var settings =
        Settings.connect(
                ConsumerSettings.create(
                    target.system(), new StringDeserializer(), new StringDeserializer()),
                target)
            .withGroupId(plan.group())
            .withProperty("auto.offset.reset", "earliest")
            .withProperty("metadata.max.age.ms", "3000")
            .withStopTimeout(Duration.ofSeconds(1));
    if (plan.protocol() == Protocol.CONSUMER) {
      return settings.withProperty("group.protocol", "consumer");
    }
    if (plan.protocol() == Protocol.COOPERATIVE) {
      settings =
          settings.withProperty(
              "partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    }
    return settings.withProperty("heartbeat.interval.ms", "500");
  }

  private ProducerSettings<String, String> producing() {
    return Settings.connect(
        ProducerSettings.create(target.system(), new StringSerializer(), new StringSerializer()),
        target);
  }

  private CommitterSettings committing() {
    var batched =
        CommitterSettings.create(target.system())
            .withMaxBatch(20)
            .withMaxInterval(Duration.ofMillis(200));
    return switch (plan.commits()) {
      case EACH -> batched.withMaxBatch(1);
      case BATCHED -> batched;
      case NEXT_OBSERVED -> batched.withCommitWhen(CommitWhen.nextOffsetObserved());
      case AT_END -> batched.withMaxBatch(100_000).withMaxInterval(Duration.ofHours(1));
    };
  }
}
