package milena.common.config;

import static milena.common.config.Setting.flag;
import static milena.common.config.Setting.integer;
import static milena.common.config.Setting.list;
import static milena.common.config.Setting.small;
import static milena.common.config.Setting.wide;

import java.util.List;
import java.util.stream.Stream;

/** Defines the settings of classic groups, offsets, transactions and share state. */
final class CoordinationSettings {
  private static final String ACTORS = "each group has its own actor";

  private CoordinationSettings() {}

  static List<Setting> all() {
    return Stream.of(
            groups(),
            topic("offsets", "offsets.topic.", "offsets."),
            transactions(),
            topic("transaction", "transaction.state.log.", "transaction.state.log."),
            shareStates(),
            topic("share state", "share.coordinator.state.topic.", "share.coordinator."))
        .flatMap(List::stream)
        .toList();
  }

  /** Defines the settings that every coordinator's internal topic has. */
  private static List<Setting> topic(String name, String topic, String coordinator) {
    return List.of(
        integer(topic + "num.partitions", 50)
            .atLeast(1)
            .doc("Partitions of the " + name + " topic. Don't change it later."),
        small(topic + "replication.factor", 3)
            .atLeast(1)
            .doc("Replicas of the " + name + " topic. It can't be created with fewer brokers."),
        integer(topic + "segment.bytes", 100 * 1024 * 1024)
            .atLeast(1)
            .doc("The segment size of the " + name + " topic."),
        integer(coordinator + "load.buffer.size", 5 * 1024 * 1024)
            .atLeast(1)
            .doc("The buffer for reading the " + name + " topic when a coordinator starts."));
  }

  private static List<Setting> groups() {
    return List.of(
        list("group.coordinator.rebalance.protocols", "classic", "consumer", "streams")
            .oneOf("consumer", "classic", "share", "streams")
            .doc("The group protocols that the broker serves."),
        integer("group.coordinator.threads", 4)
            .atLeast(1)
            .idle(ACTORS)
            .doc("Threads of the group coordinator."),
        integer("group.coordinator.background.threads", 2)
            .atLeast(1)
            .idle(ACTORS)
            .doc("Threads of the group coordinator's slower work."),
        integer("group.coordinator.append.linger.ms", -1)
            .atLeast(-1)
            .idle("writes gather while the previous one is in progress")
            .doc("How long a coordinator gathers writes; -1 adapts to the load."),
        integer("group.coordinator.cached.buffer.max.bytes", 1024 * 1024 + 12)
            .atLeast(512 * 1024)
            .clusterWide()
            .idle(ACTORS)
            .doc("The largest write buffer that a coordinator reuses."),
        integer("group.min.session.timeout.ms", 6000)
            .doc("The shortest session timeout of a classic group's member."),
        integer("group.max.session.timeout.ms", 1_800_000)
            .doc("The longest session timeout of a classic group's member."),
        integer("group.initial.rebalance.delay.ms", 3000)
            .doc("How long an empty classic group waits for more members to join."),
        integer("group.max.size", Integer.MAX_VALUE)
            .atLeast(1)
            .doc("The maximum number of members of a classic group."),
        integer("offset.metadata.max.bytes", 4096)
            .doc("The maximum size of a committed offset's metadata."),
        integer("offsets.commit.timeout.ms", 5000)
            .atLeast(1)
            .doc("How long a commit waits for the offsets topic's replicas."),
        integer("offsets.retention.minutes", 10_080)
            .atLeast(1)
            .doc("How long the offsets of an empty group are kept."),
        wide("offsets.retention.check.interval.ms", 600_000L)
            .atLeast(1)
            .doc("How often expired offsets are deleted."),
        integer("offsets.topic.compression.codec", 0)
            .idle("the offsets topic is not compressed")
            .doc("The compression codec of the offsets topic, by its numeric id."));
  }

  private static List<Setting> transactions() {
    return List.of(
        integer("producer.id.expiration.ms", 86_400_000)
            .atLeast(1)
            .clusterWide()
            .doc("How long a partition remembers an idle idempotent producer."),
        integer("producer.id.expiration.check.interval.ms", 600_000)
            .atLeast(1)
            .internal()
            .doc("How often partitions remove expired producers."),
        integer("transaction.max.timeout.ms", 900_000)
            .atLeast(1)
            .doc("The longest timeout of a transaction."),
        integer("transactional.id.expiration.ms", 604_800_000)
            .atLeast(1)
            .doc("How long an idle transactional id is remembered."),
        integer("transaction.state.log.min.isr", 2)
            .atLeast(1)
            .doc("The transaction topic's min.insync.replicas."),
        integer("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10_000)
            .atLeast(1)
            .doc("How often transactions past their timeout are aborted."),
        integer("transaction.remove.expired.transaction.cleanup.interval.ms", 3_600_000)
            .atLeast(1)
            .doc("How often expired transactional ids are dropped."),
        flag("transaction.partition.verification.enable", true)
            .clusterWide()
            .doc("Whether partitions verify transactions with the coordinator before appending."),
        flag("transaction.two.phase.commit.enable", false)
            .idle("no client can ask for it yet")
            .doc("Whether external coordinators can use two-phase commit."),
        integer("add.partitions.to.txn.retry.backoff.ms", 20)
            .atLeast(1)
            .doc(
                "The maximum retry backoff while a producer's previous transaction is completing."),
        integer("add.partitions.to.txn.retry.backoff.max.ms", 100)
            .atLeast(0)
            .doc("How long the broker retries adding partitions to a transaction."));
  }

  private static List<Setting> shareStates() {
    String actors = "each share group's partition has its own actor";
    return List.of(
        small("share.coordinator.state.topic.min.isr", 2)
            .atLeast(1)
            .doc("The share state topic's min.insync.replicas."),
        integer("share.coordinator.state.topic.compression.codec", 0)
            .idle("the share state topic is not compressed")
            .doc("The compression codec of the share state topic, by its numeric id."),
        integer("share.coordinator.state.topic.prune.interval.ms", 300_000)
            .atLeast(1)
            .internal()
            .doc("How often obsolete records are deleted from the share state topic."),
        integer("share.coordinator.threads", 1)
            .atLeast(1)
            .idle(actors)
            .doc("Threads of the share coordinator."),
        integer("share.coordinator.write.timeout.ms", 5000)
            .atLeast(1)
            .doc("How long a write waits for the share state topic's replicas."),
        integer("share.coordinator.append.linger.ms", -1)
            .atLeast(-1)
            .idle("writes gather while the previous one is in progress")
            .doc("How long the share coordinator gathers writes; -1 adapts to the load."),
        integer("share.coordinator.cached.buffer.max.bytes", 1024 * 1024 + 12)
            .atLeast(512 * 1024)
            .clusterWide()
            .idle(actors)
            .doc("The largest write buffer that the share coordinator reuses."),
        integer("share.coordinator.snapshot.update.records.per.snapshot", 500)
            .between(0, 500)
            .doc("The number of updates between two snapshots."),
        integer("share.coordinator.cold.partition.snapshot.interval.ms", 300_000)
            .atLeast(1)
            .internal()
            .idle("idle states are stored again when that frees much of the log")
            .doc("How often idle states are stored again."));
  }
}
