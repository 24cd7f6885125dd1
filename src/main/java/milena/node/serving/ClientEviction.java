package milena.node.serving;

import java.util.function.Predicate;
import milena.kafka.api.data.FollowerFetchTimes;
import milena.kafka.server.KafkaServer;
import milena.metadata.ClusterImage;
import milena.node.actors.BrokerParts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects the clients of a broker that has lost its roles or its lease, if its leaders can't
 * tell them. That ends their pending requests, and makes them ask another broker for metadata. The
 * broker may be the only one left, so it still serves those that come back. Not thread-safe.
 */
public final class ClientEviction {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  /** Not at the first check: after a pause, a broker looks cut off until its next heartbeat. */
  private static final int EARLY_INTERVAL_CHECKS = 2;

  /** By then the others have elected new leaders, if they can. */
  private static final int EARLY_CHECKS = 12;

  /** Clients that bootstrap from this broker get its outdated metadata again. */
  private static final int LATE_INTERVAL_CHECKS = 30;

  private final BrokerParts broker;
  private final KafkaServer server;
  private final FollowerFetchTimes followers;
  private int cutOffChecks;
  private boolean wasStuck;

  ClientEviction(BrokerParts broker, KafkaServer server, FollowerFetchTimes followers) {
    this.broker = broker;
    this.server = server;
    this.followers = followers;
  }

  /** Called every second; never blocks. */
  public void check(ClusterImage image, boolean hasHungDisk, boolean isMetadataHung, long wallMs) {
    boolean hasLapsed = broker.registration().lease().hasLapsed(wallMs);
    // A replica that waits for its disk can't resign.
    boolean isStuck = hasHungDisk && (hasLapsed || broker.registration().hasReleased());
    server.setHungDisk(isStuck);
    if (isStuck && !wasStuck && !isMetadataHung) {
      log("their requests may wait for a hung disk");
      server.disconnectClients();
    }
    wasStuck = isStuck;

    int self = broker.core().config().nodeId();
    boolean mayBeReplaced =
        isMetadataHung
            ? isStuck && leadsWith(image, id -> id != self)
            : hasLapsed && mayHaveSuccessors(wallMs) && isCutOff(image);
    cutOffChecks = mayBeReplaced ? cutOffChecks + 1 : 0;
    // A Java client asks another broker only after several connections have failed in a row.
    int early = hasHungDisk ? 1 : EARLY_INTERVAL_CHECKS;
    if (cutOffChecks == early) {
      log(
          "this broker gets no metadata and %s, so it may have been replaced. That is repeated while it lasts"
              .formatted(isMetadataHung ? "its disk hangs" : "its followers are silent"));
    }
    int interval = cutOffChecks <= EARLY_CHECKS ? early : LATE_INTERVAL_CHECKS;
    if (cutOffChecks > 0 && cutOffChecks % interval == 0) {
      server.disconnectClients();
    }
  }

  /** The controller replaces a leader only after a whole session, or after a release. */
  private boolean mayHaveSuccessors(long wallMs) {
    int sessionMs = broker.core().config().liveness().sessionMs();
    return broker.registration().hasReleased()
        || broker.registration().lease().isUnrenewedFor(sessionMs, wallMs);
  }

  /** While only the controllers are down, the followers keep fetching. */
  private boolean isCutOff(ClusterImage image) {
    return followers.haveAllStopped()
        && broker.core().settings().broker(image).degradesBrokers()
        && leadsWith(image, followers::isSilent);
  }

  /** Whether a partition that this broker leads has such a replica in its ISR. */
  private boolean leadsWith(ClusterImage image, Predicate<Integer> replica) {
    return broker.registry().all().stream()
        .filter(each -> each.view().leading())
        .map(each -> image.partition(each.id()))
        .anyMatch(each -> each != null && each.isr().stream().anyMatch(replica));
  }

  private void log(String why) {
    broker.core().problems().outages().log(LOG, "Disconnecting all clients: {}.", why);
  }
}
