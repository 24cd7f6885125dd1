package milena.kafka.api.share.group;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import milena.client.BrokerClient;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Requests and serves the number of a share group's dead-letter records that brokers have dropped
 * since they started. The request is a tagged field of DescribeShareGroupOffsets, so it needs
 * DESCRIBE on the group. Brokers that don't know the field ignore it.
 *
 * @param offsets serves the requests without the tag
 * @param lost this broker's number for a group
 */
public record LostDeadLetters(
    ApiHandler<DescribeShareGroupOffsetsRequestData> offsets, ToLongFunction<String> lost)
    implements ApiHandler<DescribeShareGroupOffsetsRequestData> {

  private static final short VERSION = 1;

  /** Returns the sum over the brokers that respond. */
  public static CompletionStage<Long> of(
      String group, Collection<Integer> brokers, BrokerClient sender) {
    return Responses.all(brokers.stream().map(broker -> ask(group, broker, sender)).toList())
        .thenApply(all -> all.stream().mapToLong(Long::longValue).sum());
  }

  private static CompletionStage<Long> ask(String group, int broker, BrokerClient sender) {
    var requested =
        new DescribeShareGroupOffsetsRequestGroup().setGroupId(group).setTopics(List.of());
    TaggedField.LOST_DEAD_LETTERS.put(requested);
    return sender
        .call(
            broker,
            new DescribeShareGroupOffsetsRequestData().setGroups(List.of(requested)),
            VERSION)
        .thenApply(response -> ((DescribeShareGroupOffsetsResponseData) response).groups().get(0))
        .thenApply(TaggedField.LOST_DEAD_LETTERS::getLongs)
        .thenApply(lost -> lost.length == 0 ? 0 : lost[0])
        .exceptionally(failure -> 0L);
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(
      RequestContext context, DescribeShareGroupOffsetsRequestData request) {
    if (request.groups().size() != 1
        || !TaggedField.LOST_DEAD_LETTERS.isIn(request.groups().get(0))) {
      return offsets.handle(context, request);
    }
    String group = request.groups().get(0).groupId();
    var response = new DescribeShareGroupOffsetsResponseGroup().setGroupId(group);
    TaggedField.LOST_DEAD_LETTERS.putLongs(response, lost.applyAsLong(group));
    return CompletableFuture.completedFuture(
        new DescribeShareGroupOffsetsResponseData().setGroups(List.of(response)));
  }
}
