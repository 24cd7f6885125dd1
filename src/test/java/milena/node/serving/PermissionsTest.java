package milena.node.serving;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.access.Requester;
import milena.common.TaggedField;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import milena.metadata.DeletedTopic;
import milena.metadata.SecurityEvent;
import milena.metadata.TopicEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.Assert;
import org.junit.Test;
import org.slf4j.LoggerFactory;

/** What each API needs on a node with an authorizer. */
public class PermissionsTest extends PermissionsFixture {
  /**
   * An API, with a version if it isn't the latest, and what its request needs. Texts in the
   * requests are the names of their fields: the topic "name" or the group "group_id".
   */
  private static final String TABLE =
      """
      PRODUCE               WRITE TOPIC name, WRITE TRANSACTIONAL_ID transactional_id
      LIST_OFFSETS          DESCRIBE TOPIC name
      OFFSET_FOR_LEADER_EPOCH  DESCRIBE TOPIC topic
      DELETE_RECORDS        DELETE TOPIC name
      DESCRIBE_PRODUCERS    READ TOPIC name
      METADATA              DESCRIBE TOPIC name
      METADATA/9            DESCRIBE TOPIC name
      DESCRIBE_TOPIC_PARTITIONS  DESCRIBE TOPIC name
      CREATE_TOPICS         CREATE TOPIC name
      DELETE_TOPICS         DELETE TOPIC name
      DELETE_TOPICS/5       DELETE TOPIC topic_names
      CREATE_PARTITIONS     ALTER TOPIC name
      DESCRIBE_CONFIGS      DESCRIBE_CONFIGS TOPIC resource_name
      ALTER_CONFIGS         ALTER_CONFIGS TOPIC resource_name
      INCREMENTAL_ALTER_CONFIGS  ALTER_CONFIGS TOPIC resource_name
      FIND_COORDINATOR      DESCRIBE GROUP coordinator_keys
      FIND_COORDINATOR/3    DESCRIBE GROUP key
      JOIN_GROUP            READ GROUP group_id
      SYNC_GROUP            READ GROUP group_id
      HEARTBEAT             READ GROUP group_id
      LEAVE_GROUP           READ GROUP group_id
      DESCRIBE_GROUPS       DESCRIBE GROUP groups
      CONSUMER_GROUP_HEARTBEAT  READ GROUP group_id, DESCRIBE TOPIC subscribed_topic_names
      CONSUMER_GROUP_DESCRIBE  DESCRIBE GROUP group_ids
      STREAMS_GROUP_HEARTBEAT  READ GROUP group_id, DESCRIBE TOPIC source_topics, DESCRIBE TOPIC repartition_sink_topics, DESCRIBE TOPIC name
      STREAMS_GROUP_DESCRIBE  DESCRIBE GROUP group_ids
      STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE  READ GROUP group_id
      DELETE_GROUPS         DELETE GROUP groups_names
      OFFSET_COMMIT         READ GROUP group_id, READ TOPIC name
      OFFSET_COMMIT/9       READ GROUP group_id, READ TOPIC name
      OFFSET_FETCH          DESCRIBE GROUP group_id, DESCRIBE TOPIC name
      OFFSET_FETCH/9        DESCRIBE GROUP group_id, DESCRIBE TOPIC name
      OFFSET_FETCH/7        DESCRIBE GROUP group_id, DESCRIBE TOPIC name
      OFFSET_DELETE         DELETE GROUP group_id, READ TOPIC name
      INIT_PRODUCER_ID      WRITE TRANSACTIONAL_ID transactional_id
      ADD_PARTITIONS_TO_TXN/3  WRITE TRANSACTIONAL_ID v3_and_below_transactional_id, WRITE TOPIC name
      ADD_PARTITIONS_TO_TXN  CLUSTER_ACTION CLUSTER kafka-cluster
      ADD_OFFSETS_TO_TXN    WRITE TRANSACTIONAL_ID transactional_id, READ GROUP group_id
      END_TXN               WRITE TRANSACTIONAL_ID transactional_id
      WRITE_TXN_MARKERS     CLUSTER_ACTION CLUSTER kafka-cluster
      TXN_OFFSET_COMMIT     WRITE TRANSACTIONAL_ID transactional_id, READ GROUP group_id, READ TOPIC name
      TXN_OFFSET_COMMIT/5   WRITE TRANSACTIONAL_ID transactional_id, READ GROUP group_id, READ TOPIC name
      SHARE_GROUP_HEARTBEAT           READ GROUP group_id, DESCRIBE TOPIC subscribed_topic_names
      SHARE_GROUP_DESCRIBE            DESCRIBE GROUP group_ids
      DESCRIBE_SHARE_GROUP_OFFSETS    DESCRIBE GROUP group_id, DESCRIBE TOPIC topic_name
      ALTER_SHARE_GROUP_OFFSETS       READ GROUP group_id, READ TOPIC topic_name
      DELETE_SHARE_GROUP_OFFSETS      DELETE GROUP group_id, READ TOPIC topic_name
      INITIALIZE_SHARE_GROUP_STATE    CLUSTER_ACTION CLUSTER kafka-cluster
      READ_SHARE_GROUP_STATE          CLUSTER_ACTION CLUSTER kafka-cluster
      WRITE_SHARE_GROUP_STATE         CLUSTER_ACTION CLUSTER kafka-cluster
      DELETE_SHARE_GROUP_STATE        CLUSTER_ACTION CLUSTER kafka-cluster
      READ_SHARE_GROUP_STATE_SUMMARY  CLUSTER_ACTION CLUSTER kafka-cluster
      DESCRIBE_TRANSACTIONS  DESCRIBE TRANSACTIONAL_ID transactional_ids
      DESCRIBE_ACLS         DESCRIBE CLUSTER kafka-cluster
      CREATE_ACLS           ALTER CLUSTER kafka-cluster
      DELETE_ACLS           ALTER CLUSTER kafka-cluster
      DESCRIBE_USER_SCRAM_CREDENTIALS  DESCRIBE CLUSTER kafka-cluster
      ALTER_USER_SCRAM_CREDENTIALS  ALTER CLUSTER kafka-cluster
      DESCRIBE_CLIENT_QUOTAS  DESCRIBE_CONFIGS CLUSTER kafka-cluster
      ALTER_CLIENT_QUOTAS   ALTER_CONFIGS CLUSTER kafka-cluster
      CREATE_DELEGATION_TOKEN  CREATE_TOKENS USER owner_principal_type:owner_principal_name
      LIST_CONFIG_RESOURCES  DESCRIBE_CONFIGS CLUSTER kafka-cluster
      DESCRIBE_LOG_DIRS     DESCRIBE CLUSTER kafka-cluster
      ALTER_REPLICA_LOG_DIRS  ALTER CLUSTER kafka-cluster
      ELECT_LEADERS         ALTER CLUSTER kafka-cluster
      ALTER_PARTITION_REASSIGNMENTS  ALTER CLUSTER kafka-cluster
      LIST_PARTITION_REASSIGNMENTS  DESCRIBE CLUSTER kafka-cluster
      DESCRIBE_QUORUM       DESCRIBE CLUSTER kafka-cluster
      UPDATE_FEATURES       ALTER CLUSTER kafka-cluster
      UNREGISTER_BROKER     ALTER CLUSTER kafka-cluster
      UNREGISTER_CONTROLLER  ALTER CLUSTER kafka-cluster
      ADD_RAFT_VOTER        ALTER CLUSTER kafka-cluster
      REMOVE_RAFT_VOTER     ALTER CLUSTER kafka-cluster
      """;

  /**
   * These answer everybody, with less for those who may see less. Fetch and the APIs of share
   * consumers have tests of their own.
   */
  private static final Set<ApiKeys> FOR_ALL =
      EnumSet.of(
          ApiKeys.SASL_HANDSHAKE,
          ApiKeys.SASL_AUTHENTICATE,
          ApiKeys.DESCRIBE_CLUSTER,
          ApiKeys.LIST_GROUPS,
          ApiKeys.LIST_TRANSACTIONS,
          ApiKeys.RENEW_DELEGATION_TOKEN,
          ApiKeys.EXPIRE_DELEGATION_TOKEN,
          ApiKeys.DESCRIBE_DELEGATION_TOKEN,
          ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
          ApiKeys.PUSH_TELEMETRY,
          ApiKeys.FETCH,
          ApiKeys.SHARE_FETCH,
          ApiKeys.SHARE_ACKNOWLEDGE);

  private static List<Line> table() {
    return TABLE.lines().map(Line::parse).toList();
  }

  @Test
  public void everyServedApiIsInTheTable() {
    Set<ApiKeys> all = EnumSet.copyOf(FOR_ALL);
    table().forEach(line -> all.add(line.api()));
    assertEquals(BrokerWiring.announced(true), all);
  }

  @Test
  public void aUserWithAllPermissionsIsServed() {
    for (Line line : table()) {
      ApiMessage request = example(line);
      Map<Errors, Integer> errors = call(line, line.needs());
      assertEquals(line + ": " + errors, Set.of(), authorizationErrors(errors));
      assertEquals(line.toString(), request, seen);
    }
  }

  @Test
  public void aUserWhoLacksOnePermissionIsRejected() {
    for (Line line : table()) {
      for (String missing : line.needs()) {
        List<String> others = new ArrayList<>(line.needs());
        others.remove(missing);
        String[] words = missing.split(" ");
        Map<Errors, Integer> errors = call(line, others);
        assertTrue(line + " without " + missing + ": " + errors, errors.containsKey(error(words)));
        assertFalse(
            line + ": the handler saw " + seen,
            seen != null && seen.toString().contains("'" + words[2] + "'"));
      }
    }
  }

  /** A field that a version lacks can't be written, and the client would lose its connection. */
  @Test
  public void rejectionsReachClientsOfEveryVersion() {
    for (Line latest : table()) {
      List<String> needs = latest.needs();
      if (needs.get(0).matches(".* (CLUSTER|USER) .*")) {
        continue; // refused as a whole, which some old versions can't say
      }
      for (short version : latest.api().allVersions()) {
        boolean hasIdsTooEarly =
            latest.api() == ApiKeys.METADATA && (version == 10 || version == 11);
        if (!hasIdsTooEarly) {
          Line line = new Line(latest.api(), version, needs);
          Map<Errors, Integer> errors = call(line, needs.subList(0, needs.size() - 1));
          assertFalse(line + ": " + errors, authorizationErrors(errors).isEmpty());
        }
      }
    }
  }

  @Test
  public void listsLeaveOutWhatTheSenderMayNotSee() {
    images.apply(
        Stream.of(
                "DESCRIBE TOPIC mine",
                "DESCRIBE GROUP mine",
                "DESCRIBE TRANSACTIONAL_ID mine",
                "DESCRIBE DELEGATION_TOKEN mine")
            .map(permission -> new SecurityEvent.AclCreated(rule(permission.split(" "))))
            .toList());
    var topics = new MetadataResponseData();
    var groups = new ListGroupsResponseData();
    var transactions = new ListTransactionsResponseData();
    var offsets = new OffsetFetchResponseData();
    var partitions = new DescribeTransactionsResponseData();
    var ofMine = new DescribeTransactionsResponseData.TransactionState().setTransactionalId("mine");
    partitions.transactionStates().add(ofMine);
    for (String name : List.of("mine", "theirs")) {
      topics.topics().add(new MetadataResponseData.MetadataResponseTopic().setName(name));
      groups.groups().add(new ListGroupsResponseData.ListedGroup().setGroupId(name));
      transactions
          .transactionStates()
          .add(new ListTransactionsResponseData.TransactionState().setTransactionalId(name));
      offsets.topics().add(new OffsetFetchResponseData.OffsetFetchResponseTopic().setName(name));
      ofMine.topics().add(new DescribeTransactionsResponseData.TopicData().setTopic(name));
    }
    var tokens = new DescribeDelegationTokenResponseData();
    for (String name : List.of("mine", "theirs")) {
      tokens
          .tokens()
          .add(
              new DescribedDelegationToken()
                  .setTokenId(name)
                  .setPrincipalType("User")
                  .setPrincipalName("ann"));
    }
    assertHides(9, new MetadataRequestData().setTopics(null), topics);
    assertHides(3, new DescribeDelegationTokenRequestData(), tokens);
    assertHides(5, new ListGroupsRequestData(), groups);
    assertHides(1, new ListTransactionsRequestData(), transactions);
    assertHides(7, new OffsetFetchRequestData().setGroupId("mine").setTopics(null), offsets);
    assertHides(
        0,
        new DescribeTransactionsRequestData().setTransactionalIds(new ArrayList<>(List.of("mine"))),
        partitions);
  }

  private void assertHides(int version, ApiMessage request, ApiMessage all) {
    String text =
        serve(ApiKeys.forId(request.apiKey()), (short) version, request, all)
            .toCompletableFuture()
            .join()
            .toString();
    assertTrue(text, text.contains("'mine'"));
    assertFalse(text, text.contains("'theirs'"));
  }

  /** Once with all topics, and once with some. */
  @Test
  public void aGroupThatIsNamedTwiceHidesItsForbiddenTopics() {
    images.apply(
        new SecurityEvent.AclCreated(rule("DESCRIBE", "GROUP", "mine")),
        new SecurityEvent.AclCreated(rule("DESCRIBE", "TOPIC", "mine")));
    var request = new OffsetFetchRequestData();
    var response = new OffsetFetchResponseData();
    for (List<OffsetFetchRequestTopics> topics :
        Arrays.<List<OffsetFetchRequestTopics>>asList(null, new ArrayList<>())) {
      request.groups().add(new OffsetFetchRequestGroup().setGroupId("mine").setTopics(topics));
      var group = new OffsetFetchResponseGroup().setGroupId("mine");
      response.groups().add(group);
      for (String name : topics == null ? List.of("mine", "theirs") : List.<String>of()) {
        group.topics().add(new OffsetFetchResponseTopics().setName(name));
      }
    }
    assertHides(9, request, response);
  }

  @Test
  public void forbiddenTopicsLookLikeAbsentOnes() {
    List<Line> byName =
        table().stream()
            .filter(line -> line.needs().stream().anyMatch(need -> need.contains(" TOPIC ")))
            .filter(line -> !example(line).toString().contains("topicId=" + TOPIC_ID))
            .toList();
    List<Map<Errors, Integer>> forbidden =
        byName.stream().map(line -> call(line, List.of())).toList();
    images.apply(new TopicEvent.TopicDeleted(TOPIC_ID));
    List<Map<Errors, Integer>> absent = byName.stream().map(line -> call(line, List.of())).toList();
    assertEquals(forbidden, absent);
  }

  /** The ACLs on the name may have been granted for a later topic. */
  @Test
  public void onlyAnOperatorUndeletesOrPurgesATopic() {
    Stream.of("ALL TOPIC reused", "CREATE CLUSTER kafka-cluster", "DELETE CLUSTER kafka-cluster")
        .forEach(each -> images.apply(new SecurityEvent.AclCreated(rule(each.split(" ")))));
    assertEquals(List.of(), errorsOfCreation("retention.ms"));
    assertEquals(
        List.of(Errors.CLUSTER_AUTHORIZATION_FAILED), errorsOfCreation(DeletedTopic.UNDELETE));
    assertFalse(seen.toString(), seen.toString().contains("reused"));
    var purge = new DeleteTopicsRequestData();
    purge.topics().add(new DeleteTopicsRequestData.DeleteTopicState().setName("reused"));
    serve(ApiKeys.DELETE_TOPICS, (short) 6, purge, null);
    TaggedField.PURGE.putLongs(purge, 1, 2);
    Assert.assertThrows(
        ClusterAuthorizationException.class,
        () -> serve(ApiKeys.DELETE_TOPICS, (short) 6, purge, null));

    images.apply(new SecurityEvent.AclCreated(rule("ALTER", "CLUSTER", "kafka-cluster")));
    assertEquals(List.of(), errorsOfCreation(DeletedTopic.UNDELETE));
    serve(ApiKeys.DELETE_TOPICS, (short) 6, purge, null);
    assertEquals(purge, seen);
  }

  private List<Errors> errorsOfCreation(String config) {
    var topic = new CreateTopicsRequestData.CreatableTopic().setName("reused");
    topic.configs().add(new CreateTopicsRequestData.CreatableTopicConfig().setName(config));
    var request = new CreateTopicsRequestData();
    request.topics().add(topic);
    var response = new CreateTopicsResponseData();
    serve(ApiKeys.CREATE_TOPICS, (short) 7, request, response).toCompletableFuture().join();
    return response.topics().stream().map(each -> Errors.forCode(each.errorCode())).toList();
  }

  /** Clients need them to connect. */
  @Test
  public void everybodyIsToldOfTheBrokers() {
    var metadata = new MetadataResponseData().setClusterId("its-id");
    metadata.brokers().add(new MetadataResponseData.MetadataResponseBroker().setHost("its-host"));
    var cluster = new DescribeClusterResponseData().setClusterId("its-id");
    cluster
        .brokers()
        .add(new DescribeClusterResponseData.DescribeClusterBroker().setHost("its-host"));
    for (ApiMessage response : List.of(metadata, cluster)) {
      ApiKeys api = ApiKeys.forId(response.apiKey());
      String text =
          serve(api, api.latestVersion(), api.messageType.newRequest(), response)
              .toCompletableFuture()
              .join()
              .toString();
      assertTrue(text, text.contains("'its-id'") && text.contains("'its-host'"));
    }
  }

  /** Addresses are compared as Java writes them. */
  @Test
  public void aRuleCanNameAnIpv6Address() throws Exception {
    AclBinding ofAll = rule("READ", "TOPIC", "name");
    images.apply(
        new SecurityEvent.AclCreated(
            new AclBinding(
                ofAll.pattern(),
                new AccessControlEntry(
                    "User:ANONYMOUS",
                    "0:0:0:0:0:0:0:1",
                    AclOperation.READ,
                    AclPermissionType.ALLOW))));
    Map<String, AuthorizationResult> expected =
        Map.of("::1", AuthorizationResult.ALLOWED, "::2", AuthorizationResult.DENIED);
    for (Map.Entry<String, AuthorizationResult> each : expected.entrySet()) {
      RequestContext context = RequestContexts.of(ApiKeys.FETCH, 12);
      RequestContext client =
          new RequestContext(
              context.connection(),
              Requester.anonymous(InetAddress.getByName(each.getKey())),
              context.api(),
              context.apiVersion(),
              1,
              "test",
              0,
              context.body(),
              context.quota());
      Action read = new Action(AclOperation.READ, ofAll.pattern(), 1, false, false);
      assertEquals(List.of(each.getValue()), authorizer.authorize(client, List.of(read)));
    }
  }

  /** The handler may know the topic a moment later, when nobody asks for permission any more. */
  @Test
  public void unknownTopicIdsAreCompletedWithoutTheHandler() {
    images.apply(new TopicEvent.TopicDeleted(TOPIC_ID));
    List<Line> byId =
        table().stream()
            .filter(line -> example(line).toString().contains("topicId=" + TOPIC_ID))
            .filter(line -> !line.needs().toString().contains("CLUSTER_ACTION")) // for brokers
            .filter(line -> line.api() != ApiKeys.CONSUMER_GROUP_HEARTBEAT) // may own lost ones
            .toList();
    assertEquals(byId.toString(), 6, byId.size());
    for (Line line : byId) {
      Map<Errors, Integer> errors = call(line, line.needs());
      assertTrue(line + ": " + errors, errors.containsKey(Errors.UNKNOWN_TOPIC_ID));
      assertFalse(line.toString(), seen.toString().contains(TOPIC_ID.toString()));
    }
  }

  @Test
  public void eachTopicOfATransactionsOffsetsGetsItsOwnResponse() {
    Uuid unknown = new Uuid(7, 7);
    Uuid forbidden = new Uuid(8, 8);
    images.apply(
        new TopicEvent.TopicCreated(
            forbidden, "theirs", images.current().topic("name").partitions()),
        new SecurityEvent.AclCreated(rule("WRITE", "TRANSACTIONAL_ID", "id")),
        new SecurityEvent.AclCreated(rule("READ", "GROUP", "g")),
        new SecurityEvent.AclCreated(rule("READ", "TOPIC", "name")));
    var request = new TxnOffsetCommitRequestData().setTransactionalId("id").setGroupId("g");
    for (Uuid id : List.of(unknown, forbidden, TOPIC_ID)) {
      var partitions = List.of(new TxnOffsetCommitRequestPartition());
      request
          .topics()
          .add(new TxnOffsetCommitRequestTopic().setTopicId(id).setPartitions(partitions));
    }
    var response = new TxnOffsetCommitResponseData();
    serve(ApiKeys.TXN_OFFSET_COMMIT, (short) 6, request, response).toCompletableFuture().join();
    assertEquals(
        Map.of(unknown, Errors.UNKNOWN_TOPIC_ID, forbidden, Errors.TOPIC_AUTHORIZATION_FAILED),
        response.topics().stream()
            .collect(
                Collectors.toMap(
                    topic -> topic.topicId(),
                    topic -> Errors.forCode(topic.partitions().get(0).errorCode()))));
    assertEquals(
        List.of(TOPIC_ID),
        ((TxnOffsetCommitRequestData) seen)
            .topics().stream().map(topic -> topic.topicId()).toList());
  }

  /** Version 0 of Metadata lists all topics where the request names none. */
  @Test
  public void aRequestForForbiddenTopicsAloneDoesntBecomeOneForAll() {
    var all = new MetadataResponseData();
    all.topics().add(new MetadataResponseData.MetadataResponseTopic().setName("theirs"));
    var topic = new MetadataRequestData.MetadataRequestTopic().setName("name");
    var request = new MetadataRequestData().setTopics(new ArrayList<>(List.of(topic)));
    String text =
        serve(ApiKeys.METADATA, (short) 0, request, all).toCompletableFuture().join().toString();
    assertFalse(text, text.contains("'theirs'"));
  }

  /** People parse these lines. */
  @Test
  public void rejectionsAreLoggedAsKafkaDoes() {
    Logger logger = (Logger) LoggerFactory.getLogger("kafka.authorizer.logger");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.INFO); // as in a node
    try {
      call(Line.parse("DELETE_RECORDS DELETE TOPIC name"), List.of());
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }
    assertEquals(
        List.of(
            "INFO Principal = User:ANONYMOUS is Denied operation = DELETE from host = 127.0.0.1 on"
                + " resource = Topic:LITERAL:name for request = DeleteRecords with"
                + " resourceRefCount = 1 based on rule DefaultDeny"),
        lines.list.stream()
            .map(line -> line.getLevel() + " " + line.getFormattedMessage())
            .toList());
  }
}
