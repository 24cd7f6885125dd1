package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.broker.controller.ClusterCommands.Demote;
import milena.broker.controller.ClusterCommands.Demoted;
import milena.common.Outcome;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles {@link TaggedField#DEMOTE}, and passes other AlterPartitionReassignments requests on. */
record DemoteHandler(ApiParts parts, AlterPartitionReassignmentsHandler reassignments)
    implements ApiHandler<AlterPartitionReassignmentsRequestData> {
  /** Followers that keep up need far less. */
  private static final int HANDOVER_TIMEOUT_MS = 10_000;

  @Override
  public CompletionStage<AlterPartitionReassignmentsResponseData> handle(
      RequestContext context, AlterPartitionReassignmentsRequestData request) {
    long[] fields = TaggedField.DEMOTE.getLongs(request);
    if (fields.length != 2 || fields[0] != (int) fields[0] || !request.topics().isEmpty()) {
      return reassignments.handle(context, request);
    }
    int broker = (int) fields[0];
    boolean isDemoted = fields[1] != 0;
    int timeoutMs = request.timeoutMs();
    return parts
        .controller()
        .<Demoted>ask(timeoutMs, replyTo -> new Demote(broker, isDemoted, replyTo))
        .thenCompose(
            reply -> {
              Predicate<ClusterImage> isApplied = image -> image.lastSequence() >= reply.sequence();
              Predicate<ClusterImage> isDone =
                  isApplied.and(
                      image ->
                          !outcomeIn(image, reply, broker, isDemoted).ok()
                              || hasMoved(image, broker, isDemoted));
              return parts
                  .waits()
                  .until(isDone, Math.min(HANDOVER_TIMEOUT_MS, timeoutMs / 2))
                  .thenCompose(moved -> parts.waits().until(isApplied, timeoutMs / 2))
                  .thenApplyAsync(
                      image ->
                          respond(
                              image == null
                                  ? reply.outcome()
                                  : outcomeIn(image, reply, broker, isDemoted),
                              image,
                              broker),
                      parts.blocking());
            });
  }

  private static Outcome outcomeIn(
      ClusterImage image, Demoted reply, int broker, boolean isDemoted) {
    Degradation now = Degradation.worstOf(image, broker);
    return reply.outcome().ok() && !isDemoted && now.stage() == Degradation.Stage.DEGRADED
        ? Outcome.of(
            Errors.REPLICA_NOT_AVAILABLE,
            "Broker %d was promoted, but is degraded again. %s"
                .formatted(broker, now.cause().advice(broker, now.peers())))
        : reply.outcome();
  }

  private static boolean hasMoved(ClusterImage image, int broker, boolean isDemoted) {
    boolean isActive = image.brokers().containsKey(broker) && image.brokers().get(broker).active();
    return !isActive
        || partitions(image)
            .noneMatch(
                each ->
                    isDemoted
                        ? each.leader() == broker && Degradation.hasBetterLeader(image, each)
                        : each.replicas().get(0) == broker
                            && each.hasLeader()
                            && each.leader() != broker);
  }

  private static Stream<PartitionImage> partitions(ClusterImage image) {
    return image.topics().values().stream().flatMap(topic -> topic.partitions().stream());
  }

  /**
   * @param image null if the change has not arrived in time
   */
  private static AlterPartitionReassignmentsResponseData respond(
      Outcome outcome, ClusterImage image, int broker) {
    if (!outcome.ok() || image == null) {
      return failure(outcome.ok() ? Outcome.of(Errors.REQUEST_TIMED_OUT) : outcome);
    }
    long leaders = partitions(image).filter(each -> each.leader() == broker).count();
    return TaggedField.DEMOTE.putLongs(new AlterPartitionReassignmentsResponseData(), leaders);
  }

  private static AlterPartitionReassignmentsResponseData failure(Outcome outcome) {
    return new AlterPartitionReassignmentsResponseData()
        .setErrorCode(outcome.errorCode())
        .setErrorMessage(outcome.message());
  }
}
