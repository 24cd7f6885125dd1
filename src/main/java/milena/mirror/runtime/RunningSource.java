package milena.mirror.runtime;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import milena.broker.controller.MirrorCommands;
import milena.common.threads.ThreadFactories;
import milena.metadata.BrokerImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.StoppedPartition;
import milena.metrics.Samples;
import milena.mirror.core.MirrorHealth;
import milena.mirror.core.MirrorMetrics;
import milena.mirror.core.MirrorStatus;
import milena.mirror.runtime.source.MirrorFetchers;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns a broker's client, fetchers and periodic work for one source. Thread-safe. */
public final class RunningSource {
  private static final Logger LOG = LoggerFactory.getLogger(RunningSource.class);
  private static final long ROUND_MS = 5_000;

  private final String name;
  private final String clusterId;
  private final MirrorContext context;
  private final SourceClient client;
  private final MirrorFetchers fetchers;
  private final MirrorHealth partitionHealth;
  private final MirrorHealth sourceHealth;
  private final MirrorReconciler reconciler;
  private final ScheduledExecutorService rounds;
  private final OffsetRounds offsets;
  private final MirrorMetrics metrics;

  /** A slow group coordinator must not delay new topics, so offsets have their own thread. */
  private final ScheduledExecutorService offsetThread;

  RunningSource(String name, String clusterId, SourceFiles files, MirrorContext context) {
    this.name = name;
    this.clusterId = clusterId;
    this.context = context;
    client = files.connect(name, new SourceIdentity(name, clusterId, context.images())::verify);
    fetchers =
        new MirrorFetchers(
            name,
            client,
            context.images(),
            context.replicas(),
            context.blocking(),
            this::reportStopped);
    partitionHealth = new MirrorHealth(name, context.problems());
    sourceHealth = new MirrorHealth(name, context.problems());
    reconciler = new MirrorReconciler(context, client, sourceHealth);
    rounds =
        Executors.newSingleThreadScheduledExecutor(
            ThreadFactories.numbered("milena-mirror-reconciler"));
    rounds.scheduleWithFixedDelay(
        () -> round(isReconcilingBroker()), ROUND_MS, ROUND_MS, TimeUnit.MILLISECONDS);
    metrics = new MirrorMetrics(name);
    offsets = new OffsetRounds(name, context, client);
    offsetThread =
        Executors.newSingleThreadScheduledExecutor(
            ThreadFactories.numbered("milena-mirror-offsets"));
    offsetThread.scheduleWithFixedDelay(
        () -> offsets.round(isReconcilingBroker()), 0, ROUND_MS, TimeUnit.MILLISECONDS);
  }

  String clusterId() {
    return clusterId;
  }

  SourceClient client() {
    return client;
  }

  /** Describes the mirrored partitions that this broker leads. */
  public Map<TopicPartition, MirrorStatus> status() {
    return fetchers.status();
  }

  /** The fetchers repeat their report until it is committed, so the reply is not needed. */
  private void reportStopped(List<StoppedPartition> partitions) {
    context
        .controller()
        .<MirrorCommands.MirrorsChanged>ask(
            MirrorResponses.TIMEOUT_MS,
            replyTo -> new MirrorCommands.StopMirrors(partitions, replyTo));
  }

  /** Runs an extra round on this broker. */
  CompletableFuture<Void> reconcileNow() {
    return CompletableFuture.runAsync(() -> round(true), rounds);
  }

  private boolean isReconcilingBroker() {
    return context.image().brokers().values().stream()
        .filter(BrokerImage::active)
        .mapToInt(BrokerImage::id)
        .min()
        .equals(OptionalInt.of(context.nodeId()));
  }

  private void round(boolean reconciles) {
    try {
      MirrorSource.find(context.image(), name)
          .filter(source -> reconciles)
          .ifPresentOrElse(reconciler::reconcile, reconciler::skipRound);
      sourceHealth.publish();
    } catch (RuntimeException e) { // An exception would cancel all further rounds.
      if (!rounds.isShutdown()) {
        LOG.error("Reconciling the mirror source '{}' failed; retrying.", name, e);
      }
    }
  }

  synchronized void checkHealth() {
    partitionHealth.checkPartitions(status(), System.currentTimeMillis());
    partitionHealth.publish();
  }

  public void readMetrics(Samples samples) {
    metrics.read(samples, this::status, System.currentTimeMillis());
    if (isReconcilingBroker()) {
      samples.add(MirrorMetrics.OFFSETS_AGE, offsets.ageMs() / 1000.0, name);
    }
  }

  /** Stops all work without waiting for it, and clears the source's problems. */
  synchronized void close() {
    sourceHealth.close();
    partitionHealth.close();
    offsets.close();
    offsetThread.shutdownNow();
    rounds.shutdownNow();
    fetchers.close();
    client.close();
  }
}
