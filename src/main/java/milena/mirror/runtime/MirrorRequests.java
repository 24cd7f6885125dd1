package milena.mirror.runtime;

import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.kafka.api.TaggedJson;
import milena.metadata.mirror.MirrorSource;
import milena.mirror.api.MirrorMessages;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves queries and changes. Each kind of request has its own threads: a survey waits for the
 * leaders' queries, and a forced promotion must not wait for surveys of a source that is down.
 */
public final class MirrorRequests {
  private static final int THREADS = 4;
  private static final int WAITING_MAX = 64;

  private final MirrorContext context;
  private final RunningSources sources;
  private final MirrorChanges changes;
  private final ExecutorService surveyThreads = pool("survey");
  private final ExecutorService offsetThreads = pool("groups");
  private final ExecutorService leaderThreads = pool("leader");
  private final ExecutorService changeThreads = pool("change");

  public MirrorRequests(MirrorContext context, SourceFiles files, RunningSources sources) {
    this.context = context;
    this.sources = sources;
    this.changes = new MirrorChanges(context, files, sources);
  }

  private static ExecutorService pool(String name) {
    return Threads.pool(THREADS, WAITING_MAX, ThreadFactories.numbered("milena-mirror-" + name));
  }

  public CompletionStage<ApiMessage> query(ApiMessage request) {
    return on(context.blocking(), () -> MirrorMessages.queryIn(request))
        .thenCompose(this::run)
        .handle(
            (result, failure) ->
                MirrorMessages.FIELDS.queryResponse(TaggedJson.outcomeOf(failure), result));
  }

  private CompletableFuture<Object> run(MirrorQuery query) {
    return switch (query.type()) {
      case SOURCES ->
          CompletableFuture.completedFuture(
              new TreeSet<>(MirrorSource.clusterIds(context.image()).keySet()));
      case REPORT ->
          on(surveyThreads, () -> new MirrorSurvey(context, query).run(source(query).client()));
      case MOVED_GROUPS -> on(surveyThreads, () -> groups(query).moved());
      case GROUP -> on(offsetThreads, () -> comparison(query).ofGroup());
      case OFFSETS ->
          on(offsetThreads, () -> groups(query).copyAll().stream().map(Difference::text).toList());
      case COMPARISON -> on(offsetThreads, () -> comparison(query).ofTopics());
      case ACLS -> on(surveyThreads, () -> comparison(query).ofAcls());
      case RECORDS -> on(surveyThreads, () -> RecordComparison.atLeader(context, query));
      case LED_RECORDS ->
          on(
              leaderThreads,
              () -> RecordComparison.ifLeading(context, query, source(query).client()));
      case LED_TOMBSTONES ->
          on(
              leaderThreads,
              () -> RecordComparison.withAllTombstones(context, query, source(query).client()));
      case LED_PARTITIONS ->
          on(leaderThreads, () -> new LedMirrors(context, source(query)).describe(query));
      case ADOPTION ->
          on(
              leaderThreads,
              () -> new LedMirrors(context, source(query)).checkAdoption(query.subject()));
    };
  }

  private SourceComparison comparison(MirrorQuery query) {
    return new SourceComparison(context, query, source(query).client());
  }

  private MirroredGroups groups(MirrorQuery query) {
    return new MirroredGroups(
        context, MirrorSource.require(context.image(), query.source()), source(query).client());
  }

  private RunningSource source(MirrorQuery query) {
    return sources.require(query.source());
  }

  public CompletionStage<ApiMessage> change(ApiMessage request) {
    return on(changeThreads, () -> changes.apply(MirrorMessages.changeIn(request)))
        .handle(
            (result, failure) ->
                MirrorMessages.FIELDS.changeResponse(TaggedJson.outcomeOf(failure), result));
  }

  private static <T> CompletableFuture<T> on(Executor threads, Supplier<T> task) {
    try {
      return CompletableFuture.supplyAsync(task, threads);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          Errors.THROTTLING_QUOTA_EXCEEDED.exception(
              "Too many mirror requests are waiting. Retry later."));
    }
  }

  public void close() {
    List.of(surveyThreads, offsetThreads, leaderThreads, changeThreads)
        .forEach(ExecutorService::shutdownNow);
  }
}
