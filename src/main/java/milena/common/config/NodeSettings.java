package milena.common.config;

import static milena.common.config.Setting.flag;
import static milena.common.config.Setting.integer;
import static milena.common.config.Setting.list;
import static milena.common.config.Setting.text;
import static milena.common.config.Setting.wide;

import java.util.List;
import milena.common.Cordon;
import org.apache.kafka.common.config.ConfigDef.ValidList;

/** Defines the settings for a node's identity, listeners, metadata quorum and directories. */
final class NodeSettings {
  static final String DEGRADATION = "milena.degradation.enable";

  private static final String RAFT = "Ratis stores the metadata log and has its own limits";

  private NodeSettings() {}

  static List<Setting> all() {
    return List.of(
        list("process.roles")
            .valid(ValidList.in(false, "broker", "controller"))
            .required()
            .doc("This node's roles: broker, controller, or both."),
        integer("node.id", null)
            .atLeast(0)
            .required()
            .doc("This node's id, unique in the cluster."),
        integer("broker.id", -1).doc("The older name of node.id."),
        text("broker.rack", null).doc("This broker's rack; replicas are spread over racks."),
        list("listeners", "PLAINTEXT://:9092")
            .filled()
            .perBroker()
            .doc(
                "This node's listeners: NAME://host:port, separated by commas; an empty host is"
                    + " every interface."),
        list("advertised.listeners")
            .filled()
            .unset()
            .doc("The addresses for clients; default listeners."),
        text(
                "listener.security.protocol.map",
                "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT")
            .perBroker()
            .doc("The security protocol of each listener name."),
        text("inter.broker.listener.name", null)
            .doc("The listener for connections between brokers."),
        text("security.inter.broker.protocol", "PLAINTEXT")
            .oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")
            .doc("Selects the inter-broker listener by its protocol, if no name is set."),
        list("controller.listener.names")
            .filled()
            .required()
            .doc("The controllers' listeners; brokers connect to the first."),
        flag(NodePortProtection.FIREWALLED, false)
            .internal()
            .doc(
                "Set this only if nothing but the cluster's nodes can reach the controller listener and milena.remote.port. The node then starts even if these ports lack the TLS or authentication of its client listeners."),
        list("early.start.listeners")
            .unset()
            .idle("listeners open when the node can serve them")
            .doc("Listeners that open before the start is complete."),
        list("controller.quorum.voters")
            .valid(ValidList.anyNonDuplicateValues(true, false))
            .doc("The voters of the metadata log: id@host:port, separated by commas."),
        list("controller.quorum.bootstrap.servers")
            .valid(ValidList.anyNonDuplicateValues(true, false))
            .doc("Addresses at which a controller can be found."),
        flag("controller.quorum.auto.join.enable", false)
            .doc(
                "Whether a new controller makes itself a voter, also one that only its own controller.quorum.voters lists."),
        integer("controller.quorum.election.timeout.ms", 1000)
            .atLeast(0)
            .doc("How long a voter waits for a leader before it starts an election."),
        integer("controller.quorum.election.backoff.max.ms", 1000)
            .atLeast(0)
            .idle(RAFT)
            .doc("The maximum backoff before another election."),
        integer("controller.quorum.fetch.timeout.ms", 2000)
            .atLeast(0)
            .idle(RAFT)
            .doc("How long a voter waits for the leader's response before it looks for another."),
        integer("controller.quorum.fetch.max.bytes", 1048576)
            .atLeast(1)
            .idle(RAFT)
            .doc("The maximum size of a fetch of the metadata log."),
        integer("controller.quorum.fetch.snapshot.max.bytes", 1048576)
            .atLeast(1)
            .idle(RAFT)
            .doc("The maximum size of a fetch of a metadata snapshot."),
        integer("controller.quorum.append.linger.ms", 25)
            .atLeast(0)
            .idle(RAFT)
            .doc("How long the metadata leader gathers writes before a flush."),
        integer("controller.quorum.request.timeout.ms", 2000)
            .atLeast(0)
            .doc("The timeout of a request to the controllers."),
        integer("controller.quorum.retry.backoff.ms", 20)
            .atLeast(0)
            .idle(RAFT)
            .doc("The backoff before a failed request to a controller is retried."),
        wide("controller.performance.sample.period.ms", 60_000L)
            .atLeast(100)
            .internal()
            .idle("the controller is measured as every actor is")
            .doc("How often the controller's slowest events are reported."),
        wide("controller.performance.always.log.threshold.ms", 2000L)
            .atLeast(0)
            .internal()
            .idle("the controller is measured as every actor is")
            .doc("The duration from which a controller event is always logged."),
        integer("controller.socket.timeout.ms", 30_000)
            .idle("brokers and controllers exchange actor messages")
            .doc("The socket timeout between controller and brokers."),
        integer("broker.heartbeat.interval.ms", 500)
            .doc(
                "The interval of a broker's heartbeats to the controller. Unless it is set, it is a sixth of the controller's detection interval; it is never more than a quarter."),
        integer("broker.session.timeout.ms", 9000)
            .doc(
                "How long a broker may miss heartbeats before the controller fences it. The active controller's value applies."),
        flag(DEGRADATION, true)
            .clusterWide()
            .internal()
            .doc(
                "Whether the controller takes leadership and ISR membership from a broker that is running, but stalls writes."),
        integer("initial.broker.registration.timeout.ms", 60_000)
            .doc(
                "How long a starting broker tries to register before it stops; a broker that is"
                    + " also a controller keeps trying. The wait for a silent member is not counted."),
        wide("server.max.startup.time.ms", Long.MAX_VALUE)
            .atLeast(0)
            .internal()
            .doc("The timeout of the node's startup."),
        flag("controlled.shutdown.enable", true)
            .idle("a stopping broker always transfers its leaderships")
            .doc("Whether a stopping broker first transfers its leaderships."),
        list("log.dir", "/tmp/kafka-logs")
            .filled()
            .doc("The log directories, if log.dirs is not set."),
        list("log.dirs").filled().unset().doc("The directories of the partitions' logs."),
        list(Cordon.SETTING)
            .perBroker()
            .doc("The entries of log.dirs that get no new replicas; * for all."),
        text("metadata.log.dir", null)
            .doc("The directory of the metadata log; default the first log directory."),
        wide("metadata.log.max.record.bytes.between.snapshots", 20L * 1024 * 1024)
            .atLeast(1)
            .idle(RAFT)
            .doc("Size of new metadata after which a snapshot is taken."),
        wide("metadata.log.max.snapshot.interval.ms", 3_600_000L)
            .atLeast(0)
            .idle(RAFT)
            .doc("The longest time between two metadata snapshots."),
        integer("metadata.log.segment.bytes", 1 << 30)
            .atLeast(8 * 1024 * 1024)
            .idle(RAFT)
            .doc("The largest size of a metadata log segment."),
        wide("metadata.log.segment.ms", 604_800_000L)
            .idle(RAFT)
            .doc("The age at which a metadata log segment is rolled."),
        wide("metadata.max.retention.bytes", 104_857_600L)
            .idle(RAFT)
            .doc("The maximum size of the old metadata log."),
        wide("metadata.max.retention.ms", 604_800_000L)
            .idle(RAFT)
            .doc("How long the old metadata log is kept."),
        integer("metadata.max.idle.interval.ms", 500)
            .atLeast(0)
            .idle("an idle metadata log stays idle")
            .doc("How often an idle controller writes an empty event."),
        integer("internal.metadata.log.segment.bytes", null)
            .internal()
            .idle(RAFT)
            .doc("The size of a metadata log segment, for tests."),
        integer("internal.metadata.max.batch.size.in.bytes", 8 * 1024 * 1024)
            .internal()
            .idle(RAFT)
            .doc("The largest batch of the metadata log, for tests."),
        wide("internal.metadata.delete.delay.millis", 60_000L)
            .internal()
            .idle(RAFT)
            .doc("How long a deleted metadata segment's file stays, for tests."),
        flag("unstable.api.versions.enable", false)
            .internal()
            .idle("unstable versions are not supported")
            .doc("Whether unstable API versions are enabled."),
        flag("unstable.feature.versions.enable", false)
            .internal()
            .idle("unstable features are not supported")
            .doc("Whether unstable feature levels are enabled."),
        list("config.providers")
            .doc("Plugins that resolve references to external values, such as secrets."));
  }
}
