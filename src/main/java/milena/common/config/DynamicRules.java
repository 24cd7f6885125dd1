package milena.common.config;

import java.util.Optional;
import java.util.Set;
import milena.common.Outcome;
import org.apache.kafka.common.protocol.Errors;

/** Validates dynamic changes of broker settings, per broker or cluster-wide. */
final class DynamicRules {
  /** The controller uses these, and sees only the settings of all brokers and of topics. */
  private static final Set<String> NOT_FOR_ONE =
      Set.of(
          "min.insync.replicas",
          "unclean.leader.election.enable",
          LogConfig.ENCRYPTION_KEY,
          NodeSettings.DEGRADATION);

  /** These limits must not be 0, or no client could connect, not even to undo the change. */
  private static final Set<String> NEVER_ZERO =
      Set.of("max.connections", "max.connection.creation.rate");

  /** Sizes of thread pools, which Kafka lets change by a factor of two at a time. */
  private static final Set<String> THREADS =
      Set.of(
          "num.io.threads",
          "num.network.threads",
          "num.replica.fetchers",
          "num.recovery.threads.per.data.dir",
          "background.threads",
          "log.cleaner.threads",
          "remote.log.reader.threads",
          "remote.log.manager.copier.thread.pool.size",
          "remote.log.manager.expiration.thread.pool.size",
          "remote.log.manager.follower.thread.pool.size");

  private DynamicRules() {}

  /**
   * Validates one dynamic setting by itself; accepts unknown names. The broker that uses a
   * reference judges its value.
   */
  static Outcome check(String name, String value, boolean forOne) {
    Setting setting = BrokerSettings.find(name);
    if (setting == null && !ConfigProviders.configures(name)) {
      return Outcome.SUCCESS;
    }
    if (setting == null || !setting.isDynamic()) {
      return invalid("Cannot update these configs dynamically: [" + name + "]");
    }
    if (BrokerSettings.needsListener(name)) {
      return invalid(
          name + " can only be changed for one listener: use the prefix listener.name.NAME.");
    }
    if (!forOne && BrokerSettings.isPerBroker(name)) {
      return invalid(name + " has no cluster-wide default: change it for one broker id.");
    }
    if (forOne && (NOT_FOR_ONE.contains(name) || BalancerConfig.configures(name))) {
      return Outcome.of(
          Errors.INVALID_CONFIG,
          name + " can't be set on one broker. Set it for all brokers, or on topics");
    }
    if (!setting.isSensitive() && ConfigProviders.hasReference(value)) {
      return invalid(
          name
              + " can't refer to a value of config.providers: at run time, only passwords, keys and"
              + " JAAS entries can");
    }
    Optional<String> problem = setting.problem(name, value);
    if (problem.isPresent()) {
      return invalid(problem.get());
    }
    if (NEVER_ZERO.contains(setting.name()) && ((Number) setting.parse(value)).longValue() == 0) {
      return invalid(
          name + " can't be set to 0 on a running node: no client could connect any more");
    }
    return Outcome.SUCCESS;
  }

  /** Validates the change from the present value to another. */
  static Outcome checkChange(String name, String value, ConfigLayers now) {
    Setting setting = BrokerSettings.find(name);
    if (setting == null || !THREADS.contains(setting.name())) {
      return Outcome.SUCCESS;
    }
    int before = Math.max(1, now.integer(setting.name()));
    int after = (Integer) setting.parse(value);
    return after < Math.max(1, before / 2) || after > before * 2L
        ? invalid(
            name
                + "="
                + value
                + " is too large a change: the number of threads, "
                + before
                + " now, can be halved or doubled at a time")
        : Outcome.SUCCESS;
  }

  private static Outcome invalid(String message) {
    return Outcome.of(Errors.INVALID_REQUEST, message);
  }
}
