package milena.kafka.api.streams;

import static milena.kafka.api.streams.DescriptionFormat.PROCESSOR;
import static milena.kafka.api.streams.DescriptionFormat.SINK;
import static milena.kafka.api.streams.DescriptionFormat.SOURCE;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.common.SinceKafka;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Rejected;
import milena.group.streams.DescriptionRequest.Kept;
import milena.group.streams.DescriptionRequest.Update;
import milena.group.streams.DescriptionStore.Failure;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.group.GroupProtocols;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles StreamsGroupTopologyDescriptionUpdate, with which a member sends the description that the
 * coordinator requested.
 */
@SinceKafka("4.4")
record TopologyDescriptionUpdateHandler(GroupCoordinators groups, GroupProtocols protocols)
    implements ApiHandler<StreamsGroupTopologyDescriptionUpdateRequestData> {

  @Override
  public CompletionStage<StreamsGroupTopologyDescriptionUpdateResponseData> handle(
      RequestContext context, StreamsGroupTopologyDescriptionUpdateRequestData request) {
    protocols.requireStreamsGroups();
    String fault = fault(request);
    if (fault != null) {
      return CompletableFuture.completedFuture(respond(Errors.INVALID_REQUEST, fault));
    }
    byte[] description = DescriptionFormat.write(request.topologyDescription());
    return groups
        .descriptions()
        .update(
            request.groupId(), new Update(request.memberId(), request.topologyEpoch()), description)
        .thenApply(TopologyDescriptionUpdateHandler::respond);
  }

  /** Null if the request is sound. */
  private static String fault(StreamsGroupTopologyDescriptionUpdateRequestData request) {
    TopologyDescription description = request.topologyDescription();
    if (request.memberId().isEmpty()) {
      return "The member id is empty.";
    } else if (request.groupId().isEmpty()) {
      return "The group id is empty.";
    } else if (description.subtopologies().stream()
        .flatMap(each -> each.nodes().stream())
        .anyMatch(node -> node.nodeType() < SOURCE || node.nodeType() > SINK)) {
      return "A node must be a source, a processor or a sink.";
    } else if (description.globalStores().stream()
        .anyMatch(
            store ->
                store.source().nodeType() != SOURCE || store.processor().nodeType() != PROCESSOR)) {
      return "A global store must have a source and a processor.";
    }
    return null;
  }

  private static StreamsGroupTopologyDescriptionUpdateResponseData respond(GroupResponse response) {
    if (response instanceof Rejected rejected) {
      return respond(rejected.error(), rejected.why());
    }
    Failure failure = ((Kept) response).failure();
    return failure == null
        ? respond(Errors.NONE, null)
        : respond(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, failure.why());
  }

  private static StreamsGroupTopologyDescriptionUpdateResponseData respond(
      Errors error, String why) {
    return new StreamsGroupTopologyDescriptionUpdateResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(why);
  }
}
