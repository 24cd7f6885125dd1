package milena.kafka.api.changes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.balancer.api.BalancerQuery;
import milena.broker.reading.RemoteGaps;
import milena.common.TaggedField;
import milena.metadata.BalancerChange;
import milena.mirror.api.MirrorMessages;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;

/** Describes the changes of topics and of their partitions. */
public final class TopicChanges {
  private TopicChanges() {}

  public static void created(
      CreateTopicsRequestData request, CreateTopicsResponseData response, Changes to) {
    for (var topic : response.topics()) {
      var requested = request.topics().find(topic.name());
      if (requested != null && !request.validateOnly()) {
        String size =
            topic.numPartitions() < 1
                ? ""
                : " (partitions: %d, replicas: %d)"
                    .formatted(topic.numPartitions(), topic.replicationFactor());
        String settings =
            Changes.list(
                requested.configs().stream().map(each -> each.name() + "=" + each.value()));
        to.add(
            topic.errorCode(),
            "created the topic %s%s%s",
            topic.name(),
            size,
            settings.isEmpty() ? "" : " with " + settings);
      }
    }
  }

  public static void deleted(
      DeleteTopicsRequestData request, DeleteTopicsResponseData response, Changes to) {
    for (var topic : response.responses()) {
      to.add(
          topic.errorCode(),
          TaggedField.PURGE.isIn(request) ? "purged the deleted topic %s" : "deleted the topic %s",
          topic.name() == null ? topic.topicId() : topic.name());
    }
  }

  public static void grown(
      CreatePartitionsRequestData request, CreatePartitionsResponseData response, Changes to) {
    for (var topic : response.results()) {
      var requested = request.topics().find(topic.name());
      if (requested != null && !request.validateOnly()) {
        to.add(
            topic.errorCode(),
            "raised the partitions of the topic %s to %d",
            topic.name(),
            requested.count());
      }
    }
  }

  public static void truncated(
      DeleteRecordsRequestData request, DeleteRecordsResponseData response, Changes to) {
    for (var topic : response.topics()) {
      to.addParts(
          "deleted the records of",
          topic.partitions(),
          each -> each.errorCode(),
          each ->
              topic.name()
                  + "-"
                  + each.partitionIndex()
                  + RemoteGaps.skipped(each).map(gap -> " in the gap " + gap).orElse("")
                  + (each.lowWatermark() < 0 ? "" : " before offset " + each.lowWatermark()));
    }
  }

  public static void reassigned(
      AlterPartitionReassignmentsRequestData request,
      AlterPartitionReassignmentsResponseData response,
      Changes to) {
    if (TaggedField.DEMOTE.isIn(response)) {
      long[] fields = TaggedField.DEMOTE.getLongs(request);
      to.add(
          response.errorCode(), "%s broker %d", fields[1] == 0 ? "promoted" : "demoted", fields[0]);
    }
    if (TaggedField.MIRROR_CHANGE.isIn(response) && Changes.mayHaveHappened(response.errorCode())) {
      to.add(
          response.errorCode(), "%s", Changes.cut(MirrorMessages.changeIn(request).description()));
    }
    if (TaggedField.BALANCER_CHANGE.isIn(response)
        && Changes.mayHaveHappened(response.errorCode())) {
      to.add(
          response.errorCode(),
          "%s",
          Changes.cut(BalancerQuery.FIELDS.requestIn(request, BalancerChange.class).description()));
    }
    Map<String, List<Integer>> replicas = new HashMap<>();
    for (var topic : request.topics()) {
      topic
          .partitions()
          .forEach(
              each -> replicas.put(topic.name() + "-" + each.partitionIndex(), each.replicas()));
    }
    for (var topic : response.responses()) {
      to.addParts(
          "reassigned",
          topic.partitions(),
          each -> each.errorCode(),
          each -> {
            String name = topic.name() + "-" + each.partitionIndex();
            return name
                + (replicas.get(name) == null
                    ? " back, by cancelling its move"
                    : " to the brokers " + replicas.get(name));
          });
    }
  }

  public static void movedToDirectory(
      AlterReplicaLogDirsRequestData request,
      AlterReplicaLogDirsResponseData response,
      Changes to) {
    Map<String, String> paths = new HashMap<>();
    for (var directory : request.dirs()) {
      for (var topic : directory.topics()) {
        topic.partitions().forEach(each -> paths.put(topic.name() + "-" + each, directory.path()));
      }
    }
    for (var topic : response.results()) {
      to.addParts(
          "moved",
          topic.partitions(),
          each -> each.errorCode(),
          each -> {
            String name = topic.topicName() + "-" + each.partitionIndex();
            return name + " to " + paths.get(name);
          });
    }
  }

  public static void elected(
      ElectLeadersRequestData request, ElectLeadersResponseData response, Changes to) {
    String kind = request.electionType() == ElectionType.UNCLEAN.value ? "unclean" : "preferred";
    for (var topic : response.replicaElectionResults()) {
      to.addParts(
          "elected the " + kind + " leader of",
          topic.partitionResult(),
          each -> each.errorCode(),
          each -> topic.topic() + "-" + each.partitionId());
    }
  }
}
