package milena.kafka.api.admin.topic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.LeadersElected;
import milena.common.Outcome;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.metadata.decision.ElectionDecisions.Elected;
import milena.metadata.decision.ElectionDecisions.Named;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ElectLeaders, which elects preferred replicas or, for unclean elections, any replica
 * (KIP-460).
 */
record ElectLeadersHandler(ControllerClient controller)
    implements ApiHandler<ElectLeadersRequestData> {
  @Override
  public CompletionStage<ElectLeadersResponseData> handle(
      RequestContext context, ElectLeadersRequestData request) {
    Optional<List<Named>> wanted =
        Optional.ofNullable(request.topicPartitions()).map(ElectLeadersHandler::named);
    ElectionType type;
    try {
      type = ElectionType.valueOf(request.electionType());
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedFuture(
          new ElectLeadersResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
    }
    return controller
        .<LeadersElected>ask(
            request.timeoutMs(), replyTo -> new Controller.ElectLeaders(type, wanted, replyTo))
        .thenApply(reply -> respond(context.apiVersion(), wanted, reply));
  }

  private static List<Named> named(Iterable<TopicPartitions> topics) {
    List<Named> named = new ArrayList<>();
    for (TopicPartitions topic : topics) {
      topic.partitions().forEach(index -> named.add(new Named(topic.topic(), index)));
    }
    return named;
  }

  private static ElectLeadersResponseData respond(
      short version, Optional<List<Named>> wanted, LeadersElected reply) {
    ElectLeadersResponseData response = new ElectLeadersResponseData();
    List<Elected> results = reply.partitions();
    Outcome outcome = reply.outcome();
    if (!outcome.ok() && version >= 1) {
      return response.setErrorCode(outcome.errorCode());
    } else if (!outcome.ok()) {
      // Version 0 has no top-level error.
      results =
          wanted.orElse(List.of()).stream().map(named -> new Elected(named, outcome)).toList();
    }
    Map<String, ReplicaElectionResult> byTopic = new HashMap<>();
    for (Elected each : results) {
      byTopic
          .computeIfAbsent(
              each.partition().topic(),
              name -> {
                ReplicaElectionResult topic = new ReplicaElectionResult().setTopic(name);
                response.replicaElectionResults().add(topic);
                return topic;
              })
          .partitionResult()
          .add(
              new PartitionResult()
                  .setPartitionId(each.partition().partition())
                  .setErrorCode(each.outcome().errorCode())
                  .setErrorMessage(each.outcome().message()));
    }
    return response;
  }
}
