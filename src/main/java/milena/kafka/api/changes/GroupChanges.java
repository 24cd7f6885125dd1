package milena.kafka.api.changes;

import java.util.HashMap;
import java.util.Map;
import milena.common.TaggedField;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;

/** Describes the changes of groups, their offsets, and transactions. */
public final class GroupChanges {
  private GroupChanges() {}

  public static void deleted(
      DeleteGroupsRequestData request, DeleteGroupsResponseData response, Changes to) {
    for (var group : response.results()) {
      to.add(group.errorCode(), "deleted the group %s", Changes.cut(group.groupId()));
    }
  }

  public static void membersRemoved(
      LeaveGroupRequestData request, LeaveGroupResponseData response, Changes to) {
    to.addParts(
        "removed from the group " + Changes.cut(request.groupId()) + " the members",
        response.members(),
        each -> each.errorCode(),
        each -> each.groupInstanceId() == null ? each.memberId() : each.groupInstanceId());
  }

  public static void offsetsSet(
      OffsetCommitRequestData request, OffsetCommitResponseData response, Changes to) {
    if (!request.memberId().isEmpty() || TaggedField.COPIED_OFFSETS.isIn(request)) {
      return;
    }
    Map<String, Long> offsets = new HashMap<>();
    for (var topic : request.topics()) {
      Object name = topic.name() == null || topic.name().isEmpty() ? topic.topicId() : topic.name();
      topic
          .partitions()
          .forEach(each -> offsets.put(name + "-" + each.partitionIndex(), each.committedOffset()));
    }
    for (var topic : response.topics()) {
      Object name = topic.name() == null || topic.name().isEmpty() ? topic.topicId() : topic.name();
      to.addParts(
          ofGroup("set", request.groupId()),
          topic.partitions(),
          each -> each.errorCode(),
          each -> at(name + "-" + each.partitionIndex(), offsets));
    }
  }

  public static void offsetsDeleted(
      OffsetDeleteRequestData request, OffsetDeleteResponseData response, Changes to) {
    for (var topic : response.topics()) {
      to.addParts(
          ofGroup("deleted", request.groupId()),
          topic.partitions(),
          each -> response.errorCode() == 0 ? each.errorCode() : response.errorCode(),
          each -> topic.name() + "-" + each.partitionIndex());
    }
  }

  public static void shareOffsetsSet(
      AlterShareGroupOffsetsRequestData request,
      AlterShareGroupOffsetsResponseData response,
      Changes to) {
    Map<String, Long> offsets = new HashMap<>();
    for (var topic : request.topics()) {
      topic
          .partitions()
          .forEach(
              each ->
                  offsets.put(topic.topicName() + "-" + each.partitionIndex(), each.startOffset()));
    }
    for (var topic : response.responses()) {
      to.addParts(
          ofGroup("set", request.groupId()),
          topic.partitions(),
          each -> response.errorCode() == 0 ? each.errorCode() : response.errorCode(),
          each -> at(topic.topicName() + "-" + each.partitionIndex(), offsets));
    }
  }

  public static void shareOffsetsDeleted(
      DeleteShareGroupOffsetsRequestData request,
      DeleteShareGroupOffsetsResponseData response,
      Changes to) {
    to.addParts(
        ofGroup("deleted", request.groupId()),
        response.responses(),
        each -> response.errorCode() == 0 ? each.errorCode() : response.errorCode(),
        each -> each.topicName());
  }

  private static String ofGroup(String verb, String group) {
    return verb + " the offsets of the group " + Changes.cut(group) + " in";
  }

  private static String at(String partition, Map<String, Long> offsets) {
    return partition + " to " + offsets.get(partition);
  }

  public static void producersFenced(
      InitProducerIdRequestData request, InitProducerIdResponseData response, Changes to) {
    if (request.transactionalId() != null) {
      to.add(
          response.errorCode(),
          "fenced the producers of the transactional id %s",
          Changes.cut(request.transactionalId()));
    }
  }

  public static void transactionsEnded(
      WriteTxnMarkersRequestData request, WriteTxnMarkersResponseData response, Changes to) {
    for (var marker : response.markers()) {
      for (var topic : marker.topics()) {
        to.addParts(
            "ended the transaction of producer " + marker.producerId() + " in",
            topic.partitions(),
            each -> each.errorCode(),
            each -> topic.name() + "-" + each.partitionIndex());
      }
    }
  }
}
