package milena.common.config;

import static milena.common.config.Setting.flag;
import static milena.common.config.Setting.integer;
import static milena.common.config.Setting.real;
import static milena.common.config.Setting.text;
import static milena.common.config.Setting.wide;
import static milena.common.config.TierConfig.OWN;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;

/** The settings of tiered storage: Kafka's, and those of Milena's own store. */
final class TieringSettings {
  private static final String NO_FOLLOWERS = "followers get all they need from the leader";
  private static final String FIXED_BACKOFF = "the pause doubles from half a second to 30 seconds";
  private static final String NO_SAMPLES = "the rate is kept at all times, not over samples";
  private static final String FIXED_SAMPLES = "the rate is measured over 11 samples of a second";
  private static final String NO_INDEXES = "no indexes of the store's segments are kept on disk";

  private TieringSettings() {}

  static List<Setting> all() {
    Setting enable = flag(TierConfig.ENABLE, false).doc("Whether topics can use tiered storage.");
    return Stream.of(List.of(enable), own(), plugins(), work(), limits())
        .flatMap(List::stream)
        .toList();
  }

  /** They are in {@code milena-defaults.conf}, too, and described only if they are set. */
  private static List<Setting> own() {
    return Stream.of(
            text(TierConfig.STORE, "").doc("The folder or s3://BUCKET/PREFIX of tiered segments."),
            text(OWN + "s3.endpoint", "").doc("The URL of the bucket's server; empty for Amazon."),
            text(OWN + "s3.region", "").doc("The bucket's region; empty asks the environment."),
            text(OWN + "s3.path.style", "")
                .oneOf("", "true", "false")
                .doc("Whether paths name the bucket, not hosts; empty: if there is an endpoint."),
            wide(OWN + "cache.bytes", 4L << 30)
                .atLeast(1 << 20)
                .doc("How much disk the records that were read from the store may take."),
            wide(OWN + "settle.ms", -1L)
                .atLeast(-1)
                .doc("How long a copied segment stays at least; -1: 10 minutes with a bucket."),
            wide(OWN + "upkeep.interval.ms", 600_000L)
                .atLeast(1)
                .doc("How often the metadata and the internal topics are copied to the store."),
            wide(OWN + "deleted.topics.ms", 86_400_000L)
                .atLeast(0)
                .doc("How long the store keeps the records of a deleted topic."))
        .map(Setting::internal)
        .toList();
  }

  private static List<Setting> plugins() {
    String storage = TierStoreParser.SEGMENTS;
    String metadata = TierStoreParser.METADATA;
    NonEmptyString named = new NonEmptyString();
    return List.of(
        text(storage + "class.name", null).valid(named).doc("The store's plug-in."),
        text(storage + "class.path", null).doc("Where that plug-in lies."),
        text(storage + "impl.prefix", "rsm.config.").valid(named).doc("Prefix of its settings."),
        text(
                metadata + "class.name",
                "org.apache.kafka.server.log.remote.metadata.storage"
                    + ".TopicBasedRemoteLogMetadataManager")
            .valid(named)
            .doc("The plug-in that knows what the store holds."),
        text(metadata + "class.path", null).doc("Where that plug-in lies."),
        text(metadata + "impl.prefix", "rlmm.config.").valid(named).doc("Prefix of its settings."),
        text(metadata + "listener.name", null).valid(named).doc("The listener that it dials."));
  }

  private static List<Setting> work() {
    String tasks = "remote.log.manager.";
    return List.of(
        integer(tasks + "thread.pool.size", 2)
            .atLeast(1)
            .idle(NO_FOLLOWERS)
            .doc("Threads of tiering."),
        integer(tasks + "copier.thread.pool.size", 10)
            .atLeast(1)
            .clusterWide()
            .doc("Threads that copy segments."),
        integer(tasks + "expiration.thread.pool.size", 10)
            .atLeast(1)
            .clusterWide()
            .doc("Threads that delete expired segments."),
        integer(tasks + "follower.thread.pool.size", 2)
            .atLeast(1)
            .clusterWide()
            .idle(NO_FOLLOWERS)
            .doc("Threads that follow what leaders have copied."),
        wide(tasks + "task.interval.ms", 30_000L).atLeast(1).doc("How often tasks run."),
        wide(tasks + "task.retry.backoff.ms", 500L)
            .atLeast(1)
            .internal()
            .idle(FIXED_BACKOFF)
            .doc("The pause after a failed task."),
        wide(tasks + "task.retry.backoff.max.ms", 30_000L)
            .atLeast(1)
            .internal()
            .idle(FIXED_BACKOFF)
            .doc("The longest such pause."),
        real(tasks + "task.retry.jitter", 0.2)
            .between(0, 0.5)
            .internal()
            .idle(FIXED_BACKOFF)
            .doc("By how much such pauses are spread."),
        integer("remote.log.reader.threads", 10)
            .atLeast(1)
            .clusterWide()
            .doc("Threads that read from the store."),
        integer("remote.log.reader.max.pending.tasks", 100)
            .atLeast(1)
            .doc("How many reads may wait for them."));
  }

  private static List<Setting> limits() {
    String quota = "remote.log.manager.";
    return List.of(
        wide(quota + "copy.max.bytes.per.second", Long.MAX_VALUE)
            .atLeast(1)
            .clusterWide()
            .doc("How fast segments are copied."),
        integer(quota + "copy.quota.window.num", 11)
            .atLeast(1)
            .idle(NO_SAMPLES)
            .doc("Samples of that measure."),
        integer(quota + "copy.quota.window.size.seconds", 1)
            .atLeast(1)
            .idle(NO_SAMPLES)
            .doc("A sample's length."),
        wide(quota + "fetch.max.bytes.per.second", Long.MAX_VALUE)
            .atLeast(1)
            .clusterWide()
            .doc("How fast the store is read."),
        integer(quota + "fetch.quota.window.num", 11)
            .atLeast(1)
            .idle(FIXED_SAMPLES)
            .doc("Samples of that measure."),
        integer(quota + "fetch.quota.window.size.seconds", 1)
            .atLeast(1)
            .idle(FIXED_SAMPLES)
            .doc("A sample's length."),
        wide("remote.log.index.file.cache.total.size.bytes", 1L << 30)
            .atLeast(1)
            .clusterWide()
            .idle(NO_INDEXES)
            .doc("How much disk the copies of remote indexes may take."),
        wide("remote.log.index.file.cache.ttl.ms", 900_000L)
            .atLeast(-1)
            .internal()
            .idle(NO_INDEXES)
            .doc("How long such a copy is kept unused."),
        integer("remote.log.metadata.custom.metadata.max.bytes", 128)
            .atLeast(0)
            .doc("How much the store may note about a segment."),
        integer("remote.fetch.max.wait.ms", 500)
            .atLeast(1)
            .clusterWide()
            .doc("How long a fetch waits for the store."),
        wide("remote.list.offsets.request.timeout.ms", 30_000L)
            .atLeast(1)
            .clusterWide()
            .doc("How long an offset look-up waits for the store."),
        wide("log.remote.copy.lag.ms", 0L)
            .atLeast(-1)
            .clusterWide()
            .doc("How old a segment must be before it is copied."),
        wide("log.remote.copy.lag.bytes", -1L)
            .atLeast(-1)
            .clusterWide()
            .doc("How many bytes must follow a segment before it is copied."),
        wide("log.local.retention.ms", -2L)
            .atLeast(-2)
            .clusterWide()
            .doc("How long tiered segments stay here too; -2 follows log.retention.ms."),
        wide("log.local.retention.bytes", -2L)
            .atLeast(-2)
            .clusterWide()
            .doc("How much of a tiered log stays here too; -2 follows log.retention.bytes."));
  }
}
