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

/** Defines Kafka's and Milena's settings for tiered storage. */
final class TieringSettings {
  private static final String NO_FOLLOWERS = "followers get all they need from the leader";
  private static final String FIXED_BACKOFF =
      "the backoff doubles from half a second to 30 seconds";
  private static final String NO_SAMPLES = "the rate is kept at all times, not over samples";
  private static final String FIXED_SAMPLES = "the rate is measured over 11 samples of a second";
  private static final String NO_INDEXES = "no indexes of remote segments are kept on disk";

  private TieringSettings() {}

  static List<Setting> all() {
    Setting enable = flag(TierConfig.ENABLE, false).doc("Whether topics can use tiered storage.");
    return Stream.of(List.of(enable), own(), plugins(), work(), limits())
        .flatMap(List::stream)
        .toList();
  }

  /** Defines Milena's own settings, which are described to clients only if set. */
  private static List<Setting> own() {
    return Stream.of(
            text(TierConfig.STORE, "")
                .doc(
                    "The remote storage for topics with remote.storage.enable=true: a"
                        + " directory that all nodes share, or \"s3://BUCKET/PREFIX\". Set the same"
                        + " value on all nodes, including controllers."),
            text(OWN + "s3.endpoint", "")
                .doc(
                    "The endpoint of an S3-compatible object store, such as"
                        + " \"https://s3.example.com:9000\". Empty means Amazon S3."),
            text(OWN + "s3.region", "")
                .doc(
                    "The bucket's region. If empty, the AWS SDK's default provider chain"
                        + " supplies it, as it does the credentials."),
            text(OWN + "s3.path.style", "")
                .oneOf("", "true", "false")
                .doc(
                    "Whether S3 requests use path-style addressing: true or false. If empty,"
                        + " they do when an endpoint is set."),
            wide(OWN + "cache.bytes", 4L << 30)
                .atLeast(1 << 20)
                .doc(
                    "The maximum size of the cache of downloaded remote data, which is kept in"
                        + " the first log directory."),
            wide(OWN + "settle.ms", -1L)
                .atLeast(-1)
                .doc(
                    "The minimum time that a segment stays on the local disk after its upload,"
                        + " because object listings may be eventually consistent. -1 means 10"
                        + " minutes for a bucket and 0 otherwise."),
            wide(OWN + "upkeep.interval.ms", 600_000L)
                .atLeast(1)
                .doc(
                    "How often the cluster metadata and the internal topics are backed up to"
                        + " remote storage."),
            wide(OWN + "deleted.topics.ms", 86_400_000L)
                .atLeast(0)
                .doc("How long remote storage retains the records of a deleted topic."))
        .map(Setting::internal)
        .toList();
  }

  private static List<Setting> plugins() {
    String storage = TierStoreParser.SEGMENTS;
    String metadata = TierStoreParser.METADATA;
    NonEmptyString named = new NonEmptyString();
    return List.of(
        text(storage + "class.name", null).valid(named).doc("The RemoteStorageManager plugin."),
        text(storage + "class.path", null).doc("The plugin's class path."),
        text(storage + "impl.prefix", "rsm.config.")
            .valid(named)
            .doc("The prefix of the plugin's settings."),
        text(
                metadata + "class.name",
                "org.apache.kafka.server.log.remote.metadata.storage"
                    + ".TopicBasedRemoteLogMetadataManager")
            .valid(named)
            .doc("The RemoteLogMetadataManager plugin."),
        text(metadata + "class.path", null).doc("The plugin's class path."),
        text(metadata + "impl.prefix", "rlmm.config.")
            .valid(named)
            .doc("The prefix of the plugin's settings."),
        text(metadata + "listener.name", null)
            .valid(named)
            .doc("The listener to which the RemoteLogMetadataManager connects."));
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
            .doc("Threads that upload segments."),
        integer(tasks + "expiration.thread.pool.size", 10)
            .atLeast(1)
            .clusterWide()
            .doc("Threads that delete expired segments."),
        integer(tasks + "follower.thread.pool.size", 2)
            .atLeast(1)
            .clusterWide()
            .idle(NO_FOLLOWERS)
            .doc("Threads with which followers track uploaded segments."),
        wide(tasks + "task.interval.ms", 30_000L)
            .atLeast(1)
            .doc("How often partitions are checked for tiering work."),
        wide(tasks + "task.retry.backoff.ms", 500L)
            .atLeast(1)
            .internal()
            .idle(FIXED_BACKOFF)
            .doc("The initial backoff after a failed tiering task."),
        wide(tasks + "task.retry.backoff.max.ms", 30_000L)
            .atLeast(1)
            .internal()
            .idle(FIXED_BACKOFF)
            .doc("The maximum backoff after a failed tiering task."),
        real(tasks + "task.retry.jitter", 0.2)
            .between(0, 0.5)
            .internal()
            .idle(FIXED_BACKOFF)
            .doc("The random jitter of a tiering task's backoff."),
        integer("remote.log.reader.threads", 10)
            .atLeast(1)
            .clusterWide()
            .doc("Threads that read from remote storage."),
        integer("remote.log.reader.max.pending.tasks", 100)
            .atLeast(1)
            .doc("How many remote reads may wait for a thread."));
  }

  private static List<Setting> limits() {
    String quota = "remote.log.manager.";
    return List.of(
        wide(quota + "copy.max.bytes.per.second", Long.MAX_VALUE)
            .atLeast(1)
            .clusterWide()
            .doc("A broker's maximum upload throughput, in bytes per second."),
        integer(quota + "copy.quota.window.num", 11)
            .atLeast(1)
            .idle(NO_SAMPLES)
            .doc("How many samples the quota is measured over."),
        integer(quota + "copy.quota.window.size.seconds", 1)
            .atLeast(1)
            .idle(NO_SAMPLES)
            .doc("The length of a quota sample."),
        wide(quota + "fetch.max.bytes.per.second", Long.MAX_VALUE)
            .atLeast(1)
            .clusterWide()
            .doc("A broker's maximum download throughput, in bytes per second."),
        integer(quota + "fetch.quota.window.num", 11)
            .atLeast(1)
            .idle(FIXED_SAMPLES)
            .doc("How many samples the quota is measured over."),
        integer(quota + "fetch.quota.window.size.seconds", 1)
            .atLeast(1)
            .idle(FIXED_SAMPLES)
            .doc("The length of a quota sample."),
        wide("remote.log.index.file.cache.total.size.bytes", 1L << 30)
            .atLeast(1)
            .clusterWide()
            .idle(NO_INDEXES)
            .doc("How much disk the copies of remote indexes may take."),
        wide("remote.log.index.file.cache.ttl.ms", 900_000L)
            .atLeast(-1)
            .internal()
            .idle(NO_INDEXES)
            .doc("How long an unused remote index stays cached."),
        integer("remote.log.metadata.custom.metadata.max.bytes", 128)
            .atLeast(0)
            .doc("The maximum size of a plugin's custom metadata for a segment."),
        integer("remote.fetch.max.wait.ms", 500)
            .atLeast(1)
            .clusterWide()
            .doc("How long a fetch waits for remote storage."),
        wide("remote.list.offsets.request.timeout.ms", 30_000L)
            .atLeast(1)
            .clusterWide()
            .doc("How long an offset lookup waits for remote storage."),
        wide("log.remote.copy.lag.ms", 0L)
            .atLeast(-1)
            .clusterWide()
            .doc("How old a segment must be before it is uploaded."),
        wide("log.remote.copy.lag.bytes", -1L)
            .atLeast(-1)
            .clusterWide()
            .doc("How many bytes must follow a segment before it is uploaded."),
        wide("log.local.retention.ms", -2L)
            .atLeast(-2)
            .clusterWide()
            .doc("How long uploaded segments stay on local disk; -2 follows log.retention.ms."),
        wide("log.local.retention.bytes", -2L)
            .atLeast(-2)
            .clusterWide()
            .doc("How much of a tiered log stays on local disk; -2 follows log.retention.bytes."));
  }
}
