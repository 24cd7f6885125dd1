package milena.kafka.api.share.deadletter;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.broker.logging.RateLimitedLog;
import milena.broker.share.delivery.DeadLetters;
import milena.broker.share.delivery.ShareLog;
import milena.client.BrokerClient;
import milena.common.ClientText;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.kafka.api.share.deadletter.DeadLetterTopics.Target;
import milena.share.deadletter.DeadLetterBatch;
import milena.share.deadletter.DeadLetterResult;
import milena.share.deadletter.DeadLetterWrite;
import milena.share.delivery.DeadRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.slf4j.LoggerFactory;

/**
 * Writes the dead-letter records of this node's share partitions. Each broker gets one request at a
 * time, with a batch for each partition that has dead-letter records waiting. A request's
 * dead-letter records are made from the log just before it is sent, so a node holds at most one
 * request for each broker in memory.
 */
public final class DeadLetterSender implements DeadLetters {
  /** The first version that names topics by id: a recreated topic may not be a DLQ. */
  private static final short VERSION = 13;

  private static final int TIMEOUT_MS = 30_000;

  /** A request that is so large gets no further batch. */
  private static final int REQUEST_BYTES = 4 << 20;

  private record Job(
      Target target,
      ShareLog source,
      DeadLetterWrite parcel,
      CompletableFuture<DeadLetterResult> receipt) {
    String group() {
      return target.format().group();
    }
  }

  private record Sent(Job job, DeadLetterBatch letters) {}

  private final RateLimitedLog log =
      new RateLimitedLog(LoggerFactory.getLogger(DeadLetterSender.class));
  private final DeadLetterTopics topics;
  private final BrokerClient brokers;
  private final Supplier<CompletionStage<Long>> producerIds;
  private final Executor disk;
  private final DeadLetterCounters counters;
  private final DeadLetterProblems problems;

  /** The queued jobs of each broker that has a request in flight. Guarded by this object. */
  private final Map<Integer, Queue<Job>> waiting = new HashMap<>();

  /**
   * @param brokers reaches all brokers, this one too, as the broker's user
   * @param disk runs blocking reads
   */
  public DeadLetterSender(
      DeadLetterTopics topics,
      BrokerClient brokers,
      Supplier<CompletionStage<Long>> producerIds,
      Executor disk,
      DeadLetterCounters counters,
      DeadLetterProblems problems) {
    this.topics = topics;
    this.brokers = brokers;
    this.producerIds = producerIds;
    this.disk = disk;
    this.counters = counters;
    this.problems = problems;
  }

  @Override
  public CompletionStage<DeadLetterResult> send(
      String group, ShareLog source, DeadLetterWrite parcel) {
    return CompletableFuture.completedFuture(source.partition())
        .thenCompose(partition -> topics.ensure(group, partition))
        .thenApply(exists -> topics.find(group, source.partition()))
        .thenCompose(
            target ->
                withProducerId(parcel)
                    .thenCompose(
                        ready ->
                            enqueue(new Job(target, source, ready, new CompletableFuture<>()))))
        .exceptionally(failure -> unsent(parcel, failure));
  }

  @Override
  public boolean mayDrop(String group) {
    return topics.mayDrop(group);
  }

  @Override
  public void late(String group, TopicPartition source, String reason) {
    log.warn(
        "Dead-letter records of share group {} for {} are delayed: {}. Delivery from this"
            + " partition stops when the group's record locks are used up.",
        ClientText.escaped(group),
        source,
        ClientText.escaped(reason));
  }

  @Override
  public void lost(String group, TopicPartition source, List<DeadRecords> records, String reason) {
    long letters = records.stream().mapToLong(DeadRecords::size).sum();
    counters.lost(group, letters);
    problems.lost(group, reason);
    log.warn(
        "Share group {} has lost {} dead-letter records for {}, at offsets {} to {}: {}.",
        ClientText.escaped(group),
        letters,
        source,
        records.get(0).first(),
        records.get(records.size() - 1).last(),
        ClientText.escaped(reason));
  }

  private CompletionStage<DeadLetterWrite> withProducerId(DeadLetterWrite parcel) {
    return parcel.producerId() >= 0
        ? CompletableFuture.completedFuture(parcel)
        : producerIds.get().thenApply(parcel::withProducerId);
  }

  private static DeadLetterResult unsent(DeadLetterWrite parcel, Throwable failure) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    return parcel.unsent(Errors.forException(cause), String.valueOf(cause.getMessage()));
  }

  private CompletionStage<DeadLetterResult> enqueue(Job job) {
    int broker = job.target().leader();
    boolean isIdle;
    synchronized (this) {
      isIdle = !waiting.containsKey(broker);
      waiting.computeIfAbsent(broker, any -> new LinkedList<>()).add(job);
    }
    if (isIdle) {
      disk.execute(() -> sendNext(broker));
    }
    return job.receipt();
  }

  /** Makes and sends a broker's next request; blocks. */
  private void sendNext(int broker) {
    Map<TopicIdPartition, Sent> sent = new HashMap<>();
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    long bytes = 0;
    for (Job job; bytes < REQUEST_BYTES && (job = take(broker, sent)) != null; ) {
      DeadLetterBatch letters = write(job);
      if (letters != null) {
        bytes += add(request, job.target().partition(), letters.build());
        sent.put(job.target().partition(), new Sent(job, letters));
      }
    }
    if (!sent.isEmpty()) {
      brokers
          .call(broker, request, VERSION)
          .whenComplete(
              (response, failure) -> {
                sent.values().forEach(each -> respond(each, (ProduceResponseData) response));
                disk.execute(() -> sendNext(broker));
              });
    }
  }

  /**
   * The oldest job for a partition that isn't in the request yet; null for none. The broker is idle
   * again if the request is empty, too.
   */
  private synchronized Job take(int broker, Map<TopicIdPartition, Sent> sent) {
    for (Iterator<Job> all = waiting.get(broker).iterator(); all.hasNext(); ) {
      Job job = all.next();
      if (!sent.containsKey(job.target().partition())) {
        all.remove();
        return job;
      }
    }
    if (sent.isEmpty()) {
      waiting.remove(broker);
    }
    return null;
  }

  /**
   * Makes a job's dead-letter records; null if there is nothing to send, and the job has its
   * result.
   */
  private DeadLetterBatch write(Job job) {
    try {
      if (!topics.find(job.group(), job.source().partition()).equals(job.target())) {
        throw new NotLeaderOrFollowerException("their topic has changed");
      }
      DeadLetterBatch letters = job.source().deadLetters(job.parcel(), job.target().format());
      if (letters.letters() > 0) {
        return letters;
      }
      job.receipt().complete(letters.receipt(Errors.NONE, ""));
    } catch (IOException | RuntimeException e) {
      job.receipt().complete(unsent(job.parcel(), e));
    }
    return null;
  }

  /** Adds a batch to the request, and returns its bytes. */
  private static int add(ProduceRequestData request, TopicIdPartition to, ByteBuffer batch) {
    TopicProduceData topic = request.topicData().find("", to.topicId());
    if (topic == null) {
      topic = new TopicProduceData().setTopicId(to.topicId());
      Keyed.add(request.topicData(), topic);
    }
    MemoryRecords records = MemoryRecords.readableRecords(batch);
    topic
        .partitionData()
        .add(new PartitionProduceData().setIndex(to.partition()).setRecords(records));
    return records.sizeInBytes();
  }

  /**
   * @param response null if the broker didn't respond
   */
  private void respond(Sent sent, ProduceResponseData response) {
    Job job = sent.job();
    Errors error = errorOf(job.target().partition(), response);
    if (error == Errors.NONE) {
      counters.written(job.group(), sent.letters().letters());
      reportMissingContent(job, sent.letters());
    } else {
      counters.failed(job.group());
    }
    String reason = "the write to %s failed with %s".formatted(job.target().topic(), error);
    job.receipt().complete(sent.letters().receipt(error, reason));
  }

  private void reportMissingContent(Job job, DeadLetterBatch letters) {
    if (letters.withoutContent() == 0) {
      return;
    }
    counters.withoutContent(job.group(), letters.withoutContent());
    log.warn(
        "Share group {} has written {} dead-letter records for {} without content: {}.",
        ClientText.escaped(job.group()),
        letters.withoutContent(),
        job.source().partition(),
        letters.hasWithheldCopies()
            ? "the records are encrypted and " + job.target().topic() + " is not"
            : "the records are deleted or damaged, or "
                + job.target().topic()
                + " rejects their copies");
    if (letters.hasWithheldCopies()) {
      problems.withheld(job.group(), job.target().topic());
    }
  }

  private static Errors errorOf(TopicIdPartition partition, ProduceResponseData response) {
    return Stream.ofNullable(response)
        .flatMap(all -> all.responses().stream())
        .filter(topic -> topic.topicId().equals(partition.topicId()))
        .flatMap(topic -> topic.partitionResponses().stream())
        .filter(each -> each.index() == partition.partition())
        .map(each -> Errors.forCode(each.errorCode()))
        .findAny()
        .orElse(Errors.NETWORK_EXCEPTION);
  }
}
