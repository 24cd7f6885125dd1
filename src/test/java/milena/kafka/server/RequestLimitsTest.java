package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.ResponseLimit;
import milena.kafka.server.limits.LongLists;
import milena.kafka.server.wire.RequestReader;
import milena.testing.FilledRequests;
import milena.testing.FilledRequests.Filled;
import milena.testing.FilledRequests.Place;
import milena.testing.Slow;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/** Tests the limits on names and lists, which apply before any handler. */
public class RequestLimitsTest extends SmallHeapFixture {
  private static final String VALUES = ".*(value|committedMetadata|reason|Regex|Pattern)";

  /** Earlier releases have stored longer names, but not of topics. */
  private static final String READS =
      "(?!.*[tT]opic)(.*Describe|FindCoordinator|OffsetFetch|ReadShareGroupStateSummary).*";

  /** Changes count among these as long as they have nothing to set. */
  private static final String DELETES =
      "(?!.*[tT]opic)(.*[dD]elet|LeaveGroup|EndTxn|AlterClientQuotas.*entity|.*AlterConfigs.*resourceName).*";

  @Test
  public void everyNameOfEveryApiHasTheSameLimit() {
    Set<String> unlimited = new TreeSet<>();
    for (Place place : places()) {
      Filled longest = place.isText() ? place.filled(1, "x", i -> LONGEST) : null;
      if (longest != null) {
        assertTrue(place.toString(), isServed(longest));
        if (isServed(place.filled(1, "x", i -> TOO_LONG))) {
          unlimited.add(place.toString());
        }
      }
    }
    List<String> needed =
        List.of(
            "IncrementalAlterConfigs.resources.configs.value",
            "OffsetCommit.topics.partitions.committedMetadata",
            "ConsumerGroupHeartbeat.subscribedTopicRegex",
            "FindCoordinator.coordinatorKeys",
            "OffsetFetch.groups.groupId",
            "DeleteGroups.groupsNames",
            "DescribeTransactions.transactionalIds",
            "DeleteAcls.filters.resourceNameFilter");
    assertTrue(unlimited.toString(), unlimited.containsAll(needed));
    unlimited.removeIf(place -> place.matches(VALUES + "|" + READS + "|" + DELETES));
    assertEquals(Set.of("Metadata.topics.name"), unlimited);
  }

  @Test
  public void aLongNameGetsKafkasError() {
    var group = new HeartbeatRequestData().setGroupId(LONGEST + "n");
    assertEquals(
        Errors.INVALID_GROUP_ID.code(), call(group, new HeartbeatResponseData()).errorCode());
    var producer = new InitProducerIdRequestData().setTransactionalId(TOO_LONG);
    assertEquals(
        Errors.INVALID_REQUEST.code(),
        call(producer, new InitProducerIdResponseData()).errorCode());
    var topics = new CreateTopicsRequestData();
    topics.topics().add(new CreatableTopic().setName(TOO_LONG));
    assertEquals(
        Errors.INVALID_TOPIC_EXCEPTION.code(),
        call(topics, new CreateTopicsResponseData()).topics().find(TOO_LONG).errorCode());
  }

  @Test
  public void theLongestClientIdMakesAMemberIdThatIsAllowed() {
    String memberId = LONGEST + "-" + new UUID(1, 1);
    assertTrue(sendAs(LONGEST, new HeartbeatRequestData().setMemberId(memberId)).isOpen());
    assertEquals(1, served.size());
    assertFalse(sendAs(LONGEST + "n", new HeartbeatRequestData()).isOpen());
  }

  @Test
  public void settingsOfALongNameCanOnlyBeRemoved() {
    for (byte operation = 0; operation < 2; operation++) {
      var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource();
      resource
          .setResourceName(TOO_LONG)
          .configs()
          .add(
              new IncrementalAlterConfigsRequestData.AlterableConfig()
                  .setConfigOperation(operation));
      var request = new IncrementalAlterConfigsRequestData();
      request.resources().add(resource);
      assertEquals(operation == 1, isServed(new Filled(request, 1)));
    }
  }

  @Test
  @Category(Slow.class)
  public void everyListOfEveryApiHasTheSameLimit() {
    for (Place place : places()) {
      Filled many = place.isList() ? place.filled(500, "x", i -> "n" + i) : null;
      if (many != null) {
        assertTrue(place.toString(), isServed(many));
        assertFalse(place.toString(), isServed(place.filled(4097, "x", i -> "n" + i)));
      }
    }
  }

  @Test
  public void noListHasMoreThanAMillionEntriesWhateverTheHeap() {
    ListGroupsRequestData request = new ListGroupsRequestData();
    read(request.setStatesFilter(Collections.nCopies(1_000_000, "")));
    request.setStatesFilter(Collections.nCopies(1_000_001, ""));
    Assert.assertThrows(RequestReader.TooLarge.class, () -> read(request));
    assertFalse(send(request).isOpen());
    assertTrue(send(new ListGroupsRequestData()).isOpen());
  }

  @Test
  public void entriesCountAlsoIfTheyCouldHaveTags() {
    assertTrue(read(fetch(-1, 1000)).heapBytes() >= 1000 * 512);
  }

  private static RequestReader read(ApiMessage request) {
    short version = request.highestSupportedVersion();
    RequestReader reader =
        new RequestReader(
            MessageUtil.toByteBufferAccessor(request, version).buffer(), Long.MAX_VALUE);
    ApiKeys.forId(request.apiKey()).messageType.newRequest().read(reader, version);
    return reader;
  }

  @Test
  public void aResponseWithAListThatClientsCannotReadIsRejected() {
    EmbeddedChannel client = send(new ListGroupsRequestData());
    var groups = Collections.nCopies(1_000_001, new ListGroupsResponseData.ListedGroup());
    responses.get(0).complete(new ListGroupsResponseData().setGroups(groups));
    pass(0);
    ListGroupsResponseData rejection = new ListGroupsResponseData();
    ByteBuf out = client.readOutbound();
    Frames.respond(out, ApiKeys.LIST_GROUPS, ApiKeys.LIST_GROUPS.latestVersion(false), rejection);
    out.release();
    assertEquals(Errors.POLICY_VIOLATION.code(), rejection.errorCode());
    assertTrue(client.isOpen());
  }

  @Test
  public void aLongListIsFoundAtAnyDepth() {
    var topic = new ShareGroupHeartbeatResponseData.TopicPartitions();
    var response =
        new ShareGroupHeartbeatResponseData()
            .setAssignment(
                new ShareGroupHeartbeatResponseData.Assignment()
                    .setTopicPartitions(List.of(topic)));
    topic.setPartitions(Collections.nCopies(1_000_000, 0));
    assertFalse(LongLists.areIn(response));
    topic.setPartitions(Collections.nCopies(1_000_001, 0));
    assertTrue(LongLists.areIn(response));
  }

  @Test
  public void keyedListsAreShortWhateverTheHeap() {
    for (Place place : places()) {
      boolean hasKeyedResponse =
          place.api() == ApiKeys.DELETE_TOPICS || place.api() == ApiKeys.DELETE_GROUPS;
      if (place.isKeyed() || hasKeyedResponse) {
        RequestReader reader = new RequestReader(ByteBuffer.allocate(100_000), Long.MAX_VALUE);
        reader.header(ApiSpec.of(place.api()), place.api().latestVersion());
        reader.buffer().putInt(reader.buffer().position(), RequestReader.KEYED_ENTRIES_MAX + 1);
        reader.readInt();
        Assert.assertThrows(place.toString(), RequestReader.TooLarge.class, reader::remaining);
      }
    }
  }

  @Test
  public void tagsBytesCopiesOfNamesAndSettingsCountToo() {
    var tagged = new HeartbeatRequestData();
    IntStream.range(0, 5000)
        .forEach(tag -> tagged.unknownTaggedFields().add(new RawTaggedField(tag, new byte[0])));
    assertFalse(send(tagged).isOpen());

    var assignment = new SyncGroupRequestData.SyncGroupRequestAssignment();
    assignment.setAssignment(new byte[1 << 20]);
    assertFalse(send(new SyncGroupRequestData().setAssignments(List.of(assignment))).isOpen());

    var election = new ElectLeadersRequestData();
    var topic = new ElectLeadersRequestData.TopicPartitions().setTopic(LONGEST);
    election.topicPartitions().add(topic.setPartitions(Collections.nCopies(500, 0)));
    assertFalse(send(election).isOpen());

    var resources = Collections.nCopies(1000, new DescribeConfigsResource());
    assertFalse(send(new DescribeConfigsRequestData().setResources(resources)).isOpen());
  }

  @Test
  public void aGroupIsDescribedOnlySoOftenInOneResponse() {
    List<String> groups = new ArrayList<>(Collections.nCopies(1000, "large"));
    groups.add("other");
    send(new DescribeGroupsRequestData().setGroups(groups));
    List<String> requested = ((DescribeGroupsRequestData) served.get(0)).groups();
    assertEquals(ResponseLimit.REPETITIONS_MAX + 2, requested.size());
    assertTrue(requested.contains("other"));
  }

  @Test
  public void anErrorFailsOnlyItsRequest() {
    for (Error error : List.of(new StackOverflowError(), new NoClassDefFoundError("plugin"))) {
      error.setStackTrace(new StackTraceElement[0]);
      thrown = error;
      assertEquals(
          Errors.UNKNOWN_SERVER_ERROR.code(),
          call(new HeartbeatRequestData(), new HeartbeatResponseData()).errorCode());
    }
  }

  private static List<Place> places() {
    return ApiKeys.apisForListener(ListenerType.BROKER).stream()
        .flatMap(api -> FilledRequests.places(api).stream())
        .toList();
  }

  private boolean isServed(Filled filled) {
    served.clear();
    ApiKeys api = ApiKeys.forId(filled.request().apiKey());
    connect(new EmbeddedChannel())
        .writeInbound(Frames.request(api, filled.version(), 1, filled.request()));
    closeAll();
    return !served.isEmpty();
  }

  private <R extends ApiMessage> R call(ApiMessage request, R response) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    ByteBuf out = send(request).readOutbound();
    Frames.respond(out, api, api.latestVersion(false), response);
    out.release();
    return response;
  }
}
