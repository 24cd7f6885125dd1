package milena.broker.controller;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.SerializationTestKit;
import akka.actor.typed.ActorRef;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.raft.MetadataFeed;
import milena.broker.raft.QuorumState;
import milena.broker.raft.RaftEndpoint;
import milena.broker.raft.RaftRpc;
import milena.common.CborSerializable;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.MirrorConfig;
import milena.metadata.AlteredConfig;
import milena.metadata.AssignedReplica;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerStep;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.ConfigChange;
import milena.metadata.CreatedTopic;
import milena.metadata.Degradation;
import milena.metadata.DelegationToken;
import milena.metadata.DirectoryHistory;
import milena.metadata.DurabilityReport;
import milena.metadata.InSyncChange;
import milena.metadata.Leadership;
import milena.metadata.MemberNode;
import milena.metadata.MetadataHistory;
import milena.metadata.MirrorOptions;
import milena.metadata.NewPartitions;
import milena.metadata.NewReplicas;
import milena.metadata.NewTopic;
import milena.metadata.PreviousStop;
import milena.metadata.PromotionOffsets;
import milena.metadata.Release;
import milena.metadata.ScramKeys;
import milena.metadata.decision.ElectionDecisions.Elected;
import milena.metadata.decision.ElectionDecisions.Named;
import milena.metadata.decision.SecurityDecisions.QuotaChange;
import milena.metadata.decision.SecurityDecisions.UserChange;
import milena.metadata.mirror.AclDifference;
import milena.metadata.mirror.SourceTopic;
import milena.metadata.mirror.StoppedPartition;
import milena.metadata.placement.MoveGoal;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.LogReport;
import milena.quota.QuotaLimit;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Every message between nodes is serialized and deserialized here; a test finds missing ones. */
public class MessagesCrossNodesTest extends JUnitSuite {
  private static final Outcome FAILED = Outcome.of(Errors.INVALID_REQUEST, "no");
  private static final Uuid ID = new Uuid(1, 2);
  private static final ConfigResource TOPIC =
      new ConfigResource(ConfigResource.Type.TOPIC, "a:topic");

  private static final AclBinding RULE =
      new AclBinding(
          new ResourcePattern(ResourceType.TOPIC, "t", PatternType.PREFIXED),
          new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.DENY));

  private static ActorTestKit kit;

  @BeforeClass
  public static void startKit() {
    kit = ActorTestKit.create("messages", TestSystems.config());
  }

  @AfterClass
  public static void stopKit() {
    kit.shutdownTestKit();
  }

  private static <T> ActorRef<T> ref(Class<T> type) {
    return kit.createTestProbe(type).ref();
  }

  private static List<CborSerializable> messages() {
    NewTopic placed =
        new NewTopic("a", 3, (short) 2, List.of(), Collections.singletonMap("x", null));
    NewTopic byHand =
        new NewTopic(
            "b",
            -1,
            (short) -1,
            List.of(new NewTopic.Assignment(0, List.of(1, 2))),
            Map.of("retention.ms", "1"));
    ConfigChange change =
        new ConfigChange(
            TOPIC, false, List.of(new ConfigChange.Op("k", ConfigChange.Kind.APPEND, "v")));
    return List.of(
        new Controller.RegisterBroker(
            1,
            ID,
            Optional.of("cluster"),
            Map.of("PLAINTEXT", new Endpoint("host", 9092, "PLAINTEXT")),
            Optional.of("rack"),
            List.of(ID),
            PreviousStop.PROCESS_CRASH,
            ref(Controller.Registered.class),
            List.of(
                new DirectoryHistory(ID, 4, List.of(ID)),
                new DirectoryHistory(
                    ID, 0, List.of(), new DirectoryHistory(ID, 4, List.of(ID)), Set.of(ID), 17L)),
            Map.of()),
        new RecoveryCommands.ReportLogs(
            1,
            5,
            List.of(
                LogReport.of(
                    new TopicIdPartition(ID, 0), 3, new LogEnd(2, 7, LogEnd.Condition.DAMAGED, 9))),
            ref(RecoveryCommands.LogsReported.class)),
        new RecoveryCommands.LogsReported(List.of(FAILED)),
        new MirrorCommands.StartSource(
            "old",
            "id",
            new MirrorOptions("a", "b", "c", true, 5, Map.of("k", "v"), 0, false),
            ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.RecopyTopics(
            "old", List.of(), Set.of(new Uuid(1, 2)), 3, ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.PauseSource("old", true, ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.NoteLosses(
            "old",
            List.of("a"),
            List.of("b"),
            List.of("c"),
            ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.EndSource("old", ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.ReconcileMirrors(
            "old",
            List.of(new SourceTopic("t", ID, 2, 3, Map.of("k", "v"))),
            ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.AdoptTopics("old", List.of(), ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.CopyAcls(
            "old",
            new AclDifference(List.of(), List.of()),
            ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.PromoteMirrors(
            "old", Optional.empty(), ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.StopMirrors(
            List.of(
                new StoppedPartition(
                    new TopicIdPartition(ID, 0), 3, MirrorConfig.StopReason.DIVERGED)),
            ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.NotePromotions(
            List.of(new PromotionOffsets(ID, 3, List.of(5L))),
            ref(MirrorCommands.MirrorsChanged.class)),
        new MirrorCommands.MirrorsChanged(FAILED),
        new BalancerCommands.ChangeBalancer(
            new BalancerChange(BalancerChange.Action.DRAIN, List.of(4), List.of("t"), 5),
            ref(BalancerCommands.BalancerChanged.class)),
        new BalancerCommands.StepBalancer(
            new BalancerStep(
                List.of(
                    new BalancerStep.Start(
                        new TopicIdPartition(ID, 0), List.of(1), List.of(2), MoveGoal.DISK)),
                List.of(new TopicIdPartition(ID, 1))),
            ref(BalancerCommands.BalancerChanged.class)),
        new BalancerCommands.BalancerChanged(FAILED, 7),
        new Controller.Registered(Outcome.SUCCESS, 5),
        new Controller.BrokerHeartbeat(
            1,
            5,
            6,
            true,
            false,
            List.of(ID),
            ref(Controller.HeartbeatReply.class),
            MetadataHistory.of(ClusterImage.EMPTY),
            new Complaints(
                List.of(ID),
                List.of(new Complaints.Stall(Degradation.Cause.NETWORK, 2, ID, 900, -1, true)),
                List.of(3),
                List.of(4)),
            List.of(new Release(new Leadership(new TopicIdPartition(ID, 0), 3), 2)),
            new DurabilityReport(2, List.of(new DurabilityReport.Generation(ID, 17)))),
        new ClusterCommands.Demote(1, true, ref(ClusterCommands.Demoted.class)),
        new ClusterCommands.Demoted(FAILED, 7),
        new ClusterCommands.AcceptRollback(7, ref(ClusterCommands.RollbackAccepted.class)),
        new ClusterCommands.RollbackAccepted(FAILED),
        new Controller.HeartbeatReply(
            FAILED,
            true,
            false,
            true,
            7,
            0,
            3_000,
            List.of(new Leadership(new TopicIdPartition(ID, 0), 3))),
        new Controller.CreateTopics(
            List.of(placed, byHand), true, ref(Controller.TopicsCreated.class)),
        new Controller.TopicsCreated(
            List.of(
                CreatedTopic.failed("a", FAILED),
                new CreatedTopic("b", ID, Outcome.SUCCESS, 3, (short) 1, Map.of("k", "v")))),
        new Controller.DeleteTopics(List.of(ID), ref(Controller.TopicsDeleted.class)),
        new Controller.TopicsDeleted(List.of(FAILED), 7),
        new Controller.CreatePartitions(
            List.of(
                new NewPartitions("a", 4, Optional.empty()),
                new NewPartitions("b", 4, Optional.of(List.of(List.of(1, 2))))),
            false,
            ref(Controller.PartitionsCreated.class)),
        new Controller.PartitionsCreated(List.of(FAILED)),
        new Controller.AlterConfigs(List.of(change), false, ref(Controller.ConfigsAltered.class)),
        new Controller.ConfigsAltered(List.of(new AlteredConfig(TOPIC, FAILED))),
        new Controller.AlterInSync(
            1,
            5,
            List.of(
                new InSyncChange(
                    new TopicIdPartition(ID, 3), 4, 6, List.of(new InSyncChange.Member(2, 7)))),
            ref(Controller.InSyncAltered.class)),
        new Controller.InSyncAltered(List.of(FAILED, Outcome.SUCCESS)),
        new Controller.AssignReplicas(
            1,
            5,
            List.of(new AssignedReplica(new TopicIdPartition(ID, 3), ID)),
            ref(Controller.ReplicasAssigned.class)),
        new Controller.ReplicasAssigned(List.of(FAILED, Outcome.SUCCESS)),
        new Controller.AlterReassignments(
            List.of(
                new NewReplicas("a", 0, Optional.of(List.of(3, 1))),
                new NewReplicas("a", 1, Optional.empty())),
            true,
            ref(Controller.ReassignmentsAltered.class)),
        new Controller.ReassignmentsAltered(List.of(FAILED)),
        new Controller.ElectLeaders(
            ElectionType.UNCLEAN,
            Optional.of(List.of(new Named("a", 1))),
            ref(Controller.LeadersElected.class)),
        new Controller.LeadersElected(
            Outcome.SUCCESS, List.of(new Elected(new Named("a", 1), FAILED))),
        new Controller.UnregisterBroker(4, ref(Controller.BrokerGone.class)),
        new Controller.BrokerGone(FAILED),
        new ClusterCommands.ChangeVoter(4, true, ref(ClusterCommands.VoterChanged.class)),
        new ClusterCommands.ChangeRegistration(4, true, ref(ClusterCommands.VoterChanged.class)),
        new ClusterCommands.VoterChanged(FAILED),
        new ClusterCommands.AnnounceKeys(
            2,
            Map.of("shop-1", "1c9e40d2a7b35f08"),
            true,
            ref(ClusterCommands.KeysAnnounced.class)),
        new ClusterCommands.KeysAnnounced(FAILED),
        new ClusterCommands.AnnounceLogDirs(
            2, 5, Map.of("cordoned.log.dirs", "/b"), ref(ClusterCommands.LogDirsAnnounced.class)),
        new ClusterCommands.LogDirsAnnounced(FAILED),
        new ClusterCommands.SealStore("seal-1", ref(ClusterCommands.StoreSealed.class)),
        new ClusterCommands.StoreSealed(Outcome.SUCCESS, "seal-1"),
        new ClusterCommands.EndGracePeriods(7, ref(ClusterCommands.GracePeriodsEnded.class)),
        new ClusterCommands.PurgeTopic(
            new Uuid(1, 2), Set.of("t"), ref(ClusterCommands.GracePeriodsEnded.class)),
        new ClusterCommands.GracePeriodsEnded(FAILED),
        new Controller.AllocateProducerIds(
            1, 5, ref(Controller.ProducerIdBlock.class), MetadataHistory.of(ClusterImage.EMPTY)),
        new Controller.ChangeTransactionVersion(
            (short) 1, ref(Controller.TransactionVersionChanged.class)),
        new Controller.TransactionVersionChanged(Outcome.SUCCESS),
        new ClusterCommands.ChangeGroupProtocols(
            Map.of("group.version", (short) 1), ref(ClusterCommands.GroupProtocolsChanged.class)),
        new ClusterCommands.GroupProtocolsChanged(FAILED),
        new Controller.ProducerIdBlock(Outcome.SUCCESS, 1000, 1000),
        new Controller.AnnounceNode(
            new MemberNode(1, "host", 9093, -7, true),
            3,
            ref(Controller.NodeAnnounced.class),
            0,
            MetadataHistory.of(ClusterImage.EMPTY),
            MetadataHistory.of(ClusterImage.EMPTY),
            0,
            Set.of(ID)),
        new Controller.NodeAnnounced(Outcome.SUCCESS, 12, 3_000),
        new Controller.SuspectNode(1, -7),
        new Controller.NodeEnds(1, -7, ref(Controller.NodeEnded.class)),
        new Controller.NodeEnded(FAILED),
        new SecurityCommands.CreateAcls(List.of(RULE), ref(SecurityCommands.Altered.class)),
        new SecurityCommands.DeleteAcls(
            List.of(RULE.toFilter(), AclBindingFilter.ANY),
            ref(SecurityCommands.AclsDeleted.class)),
        new SecurityCommands.AclsDeleted(Outcome.SUCCESS, List.of(List.of(RULE), List.of())),
        new SecurityCommands.AlterUsers(
            List.of(
                new UserChange(
                    "a",
                    Map.of(ScramMechanism.SCRAM_SHA_256, new ScramKeys("keys")),
                    Set.of(ScramMechanism.SCRAM_SHA_512))),
            ref(SecurityCommands.Altered.class)),
        new SecurityCommands.AlterQuotas(
            List.of(
                new QuotaChange(
                    Collections.singletonMap("user", null), Map.of("k", 0.5), Set.of("l"))),
            ref(SecurityCommands.Altered.class)),
        new SecurityCommands.CreateToken(
            new DelegationToken("id", "User:a", "User:b", List.of("User:c"), 1, 2, 3),
            ref(SecurityCommands.Altered.class)),
        new SecurityCommands.EndToken("id", 2, ref(SecurityCommands.Altered.class)),
        new SecurityCommands.Altered(List.of(FAILED, Outcome.SUCCESS)),
        new Controller.AdmitMutations(
            new QuotaLimit(0.5, "a"), List.of(1, 2), true, ref(Controller.MutationsAdmitted.class)),
        new Controller.MutationsAdmitted(FAILED, 1, 5000),
        new Controller.CompareSettings(Map.of("a", "b"), ref(Controller.SettingsCompared.class)),
        new Controller.SettingsCompared(Map.of("a", "c")),
        new Controller.DescribeQuorum(ref(Controller.QuorumDescribed.class), true),
        new Controller.QuorumDescribed(
            Outcome.SUCCESS,
            new QuorumState(
                1,
                7,
                99,
                List.of(new QuorumState.Progress(1, 100, 0, 0)),
                List.of(new QuorumState.Progress(4, 98, 200, -1)))));
  }

  @Test
  public void eachSurvives() {
    SerializationTestKit serialization = kit.serializationTestKit();
    for (CborSerializable message : messages()) {
      assertEquals(message, serialization.verifySerialization(message, true));
    }
  }

  @Test
  public void raftMessagesSurviveWithTheirBytes() {
    SerializationTestKit serialization = kit.serializationTestKit();
    byte[] bytes = {0, 1, -1};
    RaftEndpoint.Call call =
        new RaftEndpoint.Call(
            RaftRpc.Kind.APPEND_ENTRIES,
            bytes,
            ref(RaftEndpoint.Answer.class),
            "id",
            MetadataHistory.of(ClusterImage.EMPTY));
    RaftEndpoint.Call sameCall = serialization.verifySerialization(call, false);
    assertEquals(call.kind(), sameCall.kind());
    assertEquals(call.replyTo(), sameCall.replyTo());
    assertEquals("id", sameCall.clusterId());
    assertTrue(Arrays.equals(bytes, sameCall.request()));
    RaftEndpoint.Answer response =
        serialization.verifySerialization(new RaftEndpoint.Answer(bytes, "why"), false);
    assertTrue(Arrays.equals(bytes, response.reply()));
    assertEquals("why", response.failure());
    MetadataFeed.Ask ask =
        new MetadataFeed.Ask(
            1, 2, 3, 4, ref(MetadataFeed.Answer.class), MetadataHistory.of(ClusterImage.EMPTY));
    assertEquals(ask, serialization.verifySerialization(ask, true));
    MetadataFeed.Nothing nothing = new MetadataFeed.Nothing(1, -1, 3, Map.of(1, "here:9093"));
    assertEquals(nothing, serialization.verifySerialization(nothing, true));
    MetadataFeed.Chunk chunk =
        serialization.verifySerialization(new MetadataFeed.Chunk(1, 2, 3, 4, 5, 6, bytes), false);
    assertTrue(Arrays.equals(bytes, chunk.bytes()));
    MetadataFeed.Entries entries =
        serialization.verifySerialization(
            new MetadataFeed.Entries(1, 2, 3, 4, List.of(bytes), Map.of(1, "")), false);
    assertTrue(Arrays.equals(bytes, entries.entries().get(0)));
  }

  @Test
  public void theLargestFitTheirFrames() {
    int frame =
        kit.system()
            .settings()
            .config()
            .getBytes("akka.remote.artery.advanced.maximum-large-frame-size")
            .intValue();
    for (CborSerializable message : largest()) {
      int bytes = SerializationExtension.get(kit.system()).serialize(message).get().length;
      assertTrue(message.getClass().getSimpleName() + " takes " + bytes, bytes < frame);
    }
  }

  private static List<CborSerializable> largest() {
    int n = 10_000;
    List<Integer> six = List.of(1000, 1001, 1002, 1003, 1004, 1005);
    Map<String, String> settings = Map.of("retention.ms", "604800000", "cleanup.policy", "compact");
    List<String> names =
        IntStream.range(0, n).mapToObj(MessagesCrossNodesTest::longestName).toList();
    Outcome failed = Outcome.of(Errors.INVALID_REQUEST, "x".repeat(100));
    return List.of(
        new Controller.CreateTopics(
            names.stream()
                .map(name -> new NewTopic(name, 1, (short) 3, List.of(), settings))
                .toList(),
            false,
            ref(Controller.TopicsCreated.class)),
        new Controller.CreateTopics(
            List.of(
                new NewTopic(
                    "x",
                    -1,
                    (short) -1,
                    IntStream.range(0, n).mapToObj(i -> new NewTopic.Assignment(i, six)).toList(),
                    Map.of())),
            false,
            ref(Controller.TopicsCreated.class)),
        new Controller.TopicsCreated(
            names.stream()
                .map(
                    name ->
                        new CreatedTopic(
                            name, Uuid.randomUuid(), Outcome.SUCCESS, 1, (short) 3, settings))
                .toList()),
        new Controller.TopicsCreated(
            names.stream().map(name -> CreatedTopic.failed(name, failed)).toList()),
        new Controller.AlterReassignments(
            names.stream().map(name -> new NewReplicas(name, 1, Optional.of(six))).toList(),
            false,
            ref(Controller.ReassignmentsAltered.class)),
        new Controller.ReassignmentsAltered(Collections.nCopies(n, failed)),
        new Controller.LeadersElected(
            Outcome.SUCCESS,
            names.stream().map(name -> new Elected(new Named(name, 1), failed)).toList()),
        new Controller.AlterInSync(
            1,
            5,
            IntStream.range(0, 1000)
                .mapToObj(
                    i ->
                        new InSyncChange(
                            new TopicIdPartition(Uuid.randomUuid(), i),
                            i,
                            i,
                            six.stream()
                                .map(id -> new InSyncChange.Member(id, id * 1_000_000L + i))
                                .toList()))
                .toList(),
            ref(Controller.InSyncAltered.class)));
  }

  private static String longestName(int seed) {
    byte[] name = new byte[187];
    new Random(seed).nextBytes(name);
    return Base64.getUrlEncoder().encodeToString(name).substring(0, 249);
  }

  /** A method of a command must not become a field on the wire. */
  @Test
  public void eachSendsItsFieldsAndNoMore() throws IOException {
    for (CborSerializable message : messages()) {
      byte[] bytes = SerializationExtension.get(kit.system()).serialize(message).get();
      Set<String> sent = new HashSet<>();
      new CBORMapper().readTree(bytes).fieldNames().forEachRemaining(sent::add);
      assertEquals(
          Arrays.stream(message.getClass().getRecordComponents())
              .map(RecordComponent::getName)
              .collect(Collectors.toSet()),
          sent);
    }
  }

  @Test
  public void eachHasOneName() throws Exception {
    Properties table = new Properties();
    try (InputStream in = getClass().getResourceAsStream("/milena/messages.properties")) {
      table.load(in);
    }
    List<String> messages = new ArrayList<>();
    Path root = Path.of("target/classes");
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name =
            root.relativize(file)
                .toString()
                .replace(File.separatorChar, '.')
                .replaceAll(".class$", "");
        Class<?> type = Class.forName(name, false, getClass().getClassLoader());
        if (CborSerializable.class.isAssignableFrom(type) && !type.isInterface()) {
          messages.add(name);
        }
      }
    }
    // The controller sends these only to itself.
    messages.removeIf(name -> name.endsWith("$Internal") || name.endsWith("$Probed"));
    assertEquals(messages.stream().sorted().toList(), table.values().stream().sorted().toList());
  }

  @Test
  public void aClassIsNoName() throws IOException {
    Serialization serialization = SerializationExtension.get(kit.system());
    int id = serialization.serializerFor(CborSerializable.class).identifier();
    byte[] noFields = {(byte) 0xA0};
    Throwable failure =
        serialization.deserialize(noFields, id, Outcome.class.getName()).failed().get();
    assertEquals(NotSerializableException.class, failure.getClass());
  }

  @Test
  public void noneIsLeftOut() {
    Set<Class<?>> shown = messages().stream().map(Object::getClass).collect(Collectors.toSet());
    Set<Class<?>> all = new HashSet<>();
    for (Class<?> owner :
        List.of(
            Controller.class,
            ClusterCommands.class,
            SecurityCommands.class,
            RecoveryCommands.class,
            BalancerCommands.class,
            MirrorCommands.class)) {
      for (Class<?> type : owner.getDeclaredClasses()) {
        if (CborSerializable.class.isAssignableFrom(type) && type.isRecord()) {
          all.add(type);
        }
      }
    }
    assertEquals(all, shown);
  }
}
