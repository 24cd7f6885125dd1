package milena.kafka.server;

import static milena.kafka.server.ClientConnectionTest.answerOf;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.common.ClientText;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.RequestContext;
import milena.kafka.api.ResponseLimit;
import milena.kafka.server.ClientConnectionTest.Slice;
import milena.kafka.server.limits.Logins;
import milena.kafka.server.limits.LongLists;
import milena.kafka.server.wire.ChunkedFileWriter;
import milena.kafka.server.wire.RequestReader;
import milena.testing.FilledRequests;
import milena.testing.FilledRequests.Filled;
import milena.testing.FilledRequests.Place;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The limits for what clients choose, before any handler. */
public class RequestLimitsTest extends JUnitSuite {
  /** A request may take 2 MiB of it, which is 4,096 entries, and all together twice that. */
  private static final int HEAP_BYTES = 12 << 20;

  private static final String LONGEST = "n".repeat(ClientText.NAME_CHARS_MAX);
  private static final String TOO_LONG = "n".repeat(30_000);

  private static final String VALUES = ".*(value|committedMetadata|reason|Regex|Pattern)";

  /** Earlier releases have stored longer names, but not of topics. */
  private static final String READS =
      "(?!.*[tT]opic)(.*Describe|FindCoordinator|OffsetFetch|ReadShareGroupStateSummary).*";

  /** Changes count among these as long as they have nothing to set. */
  private static final String DELETES =
      "(?!.*[tT]opic)(.*[dD]elet|LeaveGroup|EndTxn|AlterClientQuotas.*entity|.*AlterConfigs.*resourceName).*";

  private final AtomicLong nowNanos = new AtomicLong();
  private final List<ApiMessage> served = new ArrayList<>();
  private final List<CompletableFuture<ApiMessage>> answers = new ArrayList<>();
  private final List<EmbeddedChannel> channels = new ArrayList<>();
  private Error thrown;

  private final ServerContext server =
      ServerContext.of(
          ServerConfigs.of(List.of()),
          new ApiRegistry(
              ApiKeys.apisForListener(ListenerType.BROKER).stream()
                  .collect(Collectors.toMap(api -> api, api -> new Waiting()))),
          nowNanos::get,
          Logins.withThreads(),
          HEAP_BYTES);

  @After
  public void everythingIsGivenBack() {
    closeAll();
    assertEquals(0, server.heap().takenBytes());
  }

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
  public void anAnswerWithAListThatClientsCannotReadIsRefused() {
    EmbeddedChannel client = send(new ListGroupsRequestData());
    var groups = Collections.nCopies(1_000_001, new ListGroupsResponseData.ListedGroup());
    answers.get(0).complete(new ListGroupsResponseData().setGroups(groups));
    pass(0);
    ListGroupsResponseData refusal = new ListGroupsResponseData();
    ByteBuf out = client.readOutbound();
    Frames.answer(out, ApiKeys.LIST_GROUPS, ApiKeys.LIST_GROUPS.latestVersion(false), refusal);
    out.release();
    assertEquals(Errors.POLICY_VIOLATION.code(), refusal.errorCode());
    assertTrue(client.isOpen());
  }

  @Test
  public void aLongListIsFoundAtAnyDepth() {
    var topic = new ShareGroupHeartbeatResponseData.TopicPartitions();
    var answer =
        new ShareGroupHeartbeatResponseData()
            .setAssignment(
                new ShareGroupHeartbeatResponseData.Assignment()
                    .setTopicPartitions(List.of(topic)));
    topic.setPartitions(Collections.nCopies(1_000_000, 0));
    assertFalse(LongLists.areIn(answer));
    topic.setPartitions(Collections.nCopies(1_000_001, 0));
    assertTrue(LongLists.areIn(answer));
  }

  @Test
  public void keyedListsAreShortWhateverTheHeap() {
    for (Place place : places()) {
      boolean hasKeyedAnswer =
          place.api() == ApiKeys.DELETE_TOPICS || place.api() == ApiKeys.DELETE_GROUPS;
      if (place.isKeyed() || hasKeyedAnswer) {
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
  public void aGroupIsDescribedOnlySoOftenInOneAnswer() {
    List<String> groups = new ArrayList<>(Collections.nCopies(1000, "large"));
    groups.add("other");
    send(new DescribeGroupsRequestData().setGroups(groups));
    List<String> asked = ((DescribeGroupsRequestData) served.get(0)).groups();
    assertEquals(ResponseLimit.REPETITIONS_MAX + 2, asked.size());
    assertTrue(asked.contains("other"));
  }

  @Test
  public void aLargeRequestWaitsForRoomWhileSmallOnesAreServed() {
    send(describe(3000));
    EmbeddedChannel waiting = send(describe(3000));
    assertEquals(1, served.size());
    send(describe(100));
    assertEquals(2, served.size());

    answers.get(0).complete(new DescribeGroupsResponseData());
    pass(100);
    assertEquals(3, served.size());
    assertTrue(waiting.isOpen());
  }

  @Test
  public void followersAreServedWhileTheRequestsThatWaitForThemFillTheHeap() {
    while (!server.heap().isFull()) {
      send(describe(100));
    }
    served.clear();
    send(fetch(-1, 1000));
    assertEquals(0, served.size());
    send(fetch(2, 1000));
    assertEquals(1, served.size());

    send(fetch(3, 1000));
    send(fetch(4, 1000));
    assertEquals("their room has an end, too", 2, served.size());
    answers.get(answers.size() - 1).complete(new FetchResponseData());
    pass(100);
    assertEquals(3, served.size());
  }

  @Test
  public void followersAreReadWhileTheRequestsThatWaitForThemFillTheBudget() {
    EmbeddedChannel consumer = send(fetch(-1, 1));
    EmbeddedChannel follower = send(fetch(2, 1));
    long all = server.config().requests().queuedMaxBytes();
    server.budget().take(all);
    answers.forEach(answer -> answer.complete(new FetchResponseData()));
    pass(0);
    assertFalse(consumer.config().isAutoRead());
    assertTrue(follower.config().isAutoRead());

    follower.writeInbound(Frames.request(ApiKeys.FETCH, 17, 2, fetch(2, 1)));
    assertFalse("one request at a time", follower.config().isAutoRead());
    server.budget().give(all);
  }

  @Test
  public void fetchesThatWaitForRecordsLeaveRoomForOthers() {
    for (int i = 0; i < 50; i++) {
      send(fetch(-1, 200));
    }
    served.clear();
    send(describe(1000));
    assertEquals(1, served.size());
  }

  @Test
  public void joinsWithTheLongestNamesDontWaitForEachOther() {
    var join =
        new JoinGroupRequestData()
            .setGroupId(LONGEST)
            .setMemberId(LONGEST)
            .setGroupInstanceId(LONGEST);
    for (String assignor : List.of("range", "sticky")) {
      var protocol = new JoinGroupRequestData.JoinGroupRequestProtocol().setName(assignor);
      join.protocols().add(protocol.setMetadata(new byte[5000]));
    }
    for (int i = 0; i < 100; i++) {
      sendAs(LONGEST, join);
    }
    assertEquals(100, served.size());
  }

  @Test
  public void aRequestThatFindsNoRoomForLongClosesItsConnection() {
    EmbeddedChannel first = send(describe(3000));
    EmbeddedChannel waiting = send(describe(3000));
    pass(PendingRequest.HEAP_WAIT_MS - 100);
    assertTrue(waiting.isOpen());
    pass(100);
    assertFalse(waiting.isOpen());
    assertTrue(first.isOpen());
  }

  @Test
  public void theClientThatLeftItsResponseUnreadForLongestMakesRoom() {
    List<EmbeddedChannel> deaf = List.of(deafClient(), deafClient(), deafClient());
    for (EmbeddedChannel each : deaf) {
      each.writeInbound(Frames.request(ApiKeys.SYNC_GROUP, 4, 1, new SyncGroupRequestData()));
      answerLast(HEAP_BYTES / 5);
    }
    assertEquals(List.of(false, true, true), deaf.stream().map(EmbeddedChannel::isOpen).toList());
  }

  @Test
  public void recordsThatWaitForClientsOverTlsCountAsUnread() throws IOException {
    Path path = Files.write(Files.createTempFile("records", null), new byte[1 << 20]);
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.DELETE_ON_CLOSE)) {
      for (int i = 0; i <= server.unread().maxBytes() / ChunkedFileWriter.PIECE_BYTES; i++) {
        EmbeddedChannel client = deafChannel();
        client
            .pipeline()
            .addLast(new ClientConnection(new ClientIdentity(server, "SSL", client), true))
            .fireChannelActive();
        channels.add(client);
        client.writeInbound(Frames.request(ApiKeys.FETCH, 17, 1, new FetchRequestData()));
        answers.get(i).complete(answerOf(new Slice(file, 1 << 20)));
        pass(0);
      }
      pass(0);
      assertFalse(channels.get(0).isOpen());
      assertTrue(channels.get(channels.size() - 1).isOpen());
    }
  }

  @Test
  public void aResponseThatIsTooLargeClosesOnlyItsConnection() {
    EmbeddedChannel client = send(new SyncGroupRequestData());
    answerLast(HEAP_BYTES / 2);
    assertFalse(client.isOpen());
    assertNull(client.readOutbound());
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

  private static DescribeGroupsRequestData describe(int groups) {
    return new DescribeGroupsRequestData()
        .setGroups(IntStream.range(0, groups).mapToObj(Integer::toString).toList());
  }

  private static FetchRequestData fetch(int replicaId, int partitions) {
    var topic = new FetchRequestData.FetchTopic();
    topic.setPartitions(Collections.nCopies(partitions, new FetchRequestData.FetchPartition()));
    return new FetchRequestData()
        .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(replicaId))
        .setTopics(List.of(topic));
  }

  private void answerLast(int bytes) {
    answers
        .get(answers.size() - 1)
        .complete(new SyncGroupResponseData().setAssignment(new byte[bytes]));
    pass(0);
    pass(0);
  }

  private void pass(long ms) {
    nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
    for (EmbeddedChannel channel : channels) {
      channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
      channel.runPendingTasks();
    }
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
    Frames.answer(out, api, api.latestVersion(false), response);
    out.release();
    return response;
  }

  private EmbeddedChannel send(ApiMessage request) {
    return sendAs("client", request);
  }

  private EmbeddedChannel sendAs(String clientId, ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    EmbeddedChannel channel = connect(new EmbeddedChannel());
    channel.writeInbound(Frames.request(api, api.latestVersion(false), 1, clientId, request));
    return channel;
  }

  private EmbeddedChannel deafClient() {
    return connect(deafChannel());
  }

  private static EmbeddedChannel deafChannel() {
    return new EmbeddedChannel() {
      @Override
      protected void doWrite(ChannelOutboundBuffer unsent) {}
    };
  }

  private EmbeddedChannel connect(EmbeddedChannel channel) {
    channel.freezeTime();
    ClientConnection.on(channel, "PLAINTEXT", server);
    channel.pipeline().fireChannelActive();
    channels.add(channel);
    return channel;
  }

  private void closeAll() {
    server.connections().end(every -> true);
    channels.forEach(EmbeddedChannel::runPendingTasks);
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    channels.clear();
  }

  /** Answers when the test says so. */
  private final class Waiting implements ApiHandler<ApiMessage> {
    @Override
    public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
      if (thrown != null) {
        throw thrown;
      }
      served.add(request);
      answers.add(new CompletableFuture<>());
      return answers.get(answers.size() - 1);
    }
  }
}
