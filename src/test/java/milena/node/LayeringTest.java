package milena.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethodWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.Assert.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.client.CoordinatorLink;
import milena.common.threads.Threads;
import milena.testing.ProductClasses;
import milena.testing.Slow;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * The layers in docs/architecture.md: a package imports only from lower layers, or from neighbours
 * named here.
 */
@Category(Slow.class)
public class LayeringTest extends JUnitSuite {

  /**
   * From the lowest layer up. The parts of one layer don't import each other. A part is one or more
   * packages, so that each package of an optional feature belongs to the layer that it extends.
   */
  private static final List<List<String>> LAYERS =
      List.of(
          List.of("common"),
          List.of("record", "metrics"),
          List.of("log"),
          List.of(
              "metadata",
              "replication",
              "group",
              "share",
              "transaction",
              "access",
              "quota",
              "mirror.core",
              "schemas.core",
              "tiering.core"),
          List.of("balancer.core"),
          List.of("tiering.store", "client"),
          List.of("broker tiering.runtime schemas.runtime"),
          List.of("kafka mirror.api schemas.api balancer.api", "streams"),
          List.of(
              "lag", "mirror.runtime", "balancer.runtime", "encryption.runtime", "backup.restore"),
          List.of("retention", "health"),
          List.of("http mirror.http schemas.http balancer.http"),
          List.of(
              "node mirror.node schemas.node tiering.node encryption.node backup.node"
                  + " balancer.node"),
          List.of("cli mirror.cli schemas.cli encryption.cli backup.cli balancer.cli", "testkit"));

  /** The layers below the Akka line: plain objects that a simulation can run by the thousand. */
  private static final int PLAIN_LAYERS = 5;

  private static final DescribedPredicate<JavaClass> BELOW_AKKA =
      resideInAnyPackage(packagesOf(LAYERS.subList(0, PLAIN_LAYERS).stream().flatMap(List::stream)))
          .and(DescribedPredicate.not(resideInAnyPackage("milena.common.threads")))
          .or(resideInAnyPackage("milena.streams.core.."));

  /** LockSupport only sleeps. */
  private static final Pattern LOCK =
      Pattern.compile("\\bsynchronized|concurrent\\.(locks\\.(?!LockSupport)|Semaphore)");

  private static JavaClasses classes;

  @BeforeClass
  public static void readClasses() {
    classes = ProductClasses.get();
  }

  /** A part must be usable, testable and readable without what is above and beside it. */
  @Test
  public void packagesSeeOnlyLowerLayers() {
    Map<String, Part> parts = new HashMap<>();
    classes.forEach(type -> parts.computeIfAbsent(type.getPackageName(), LayeringTest::partOf));
    List<String> upwards = new ArrayList<>();
    for (JavaClass type : classes) {
      Part from = parts.get(type.getPackageName());
      for (Dependency each : type.getDirectDependenciesFromSelf()) {
        Part to = parts.get(each.getTargetClass().getPackageName());
        if (from != null && to != null && !to.equals(from) && to.layer() >= from.layer()) {
          upwards.add(each.getDescription());
        }
      }
    }
    assertEquals("Pass these in as values, or through an interface", List.of(), upwards);
  }

  private record Part(int layer, String packages) {}

  /** Returns null for a package that is in no layer. */
  private static Part partOf(String name) {
    for (int layer = 0; layer < LAYERS.size(); layer++) {
      for (String part : LAYERS.get(layer)) {
        if (Stream.of(part.split(" "))
            .anyMatch(each -> (name + ".").startsWith("milena." + each + "."))) {
          return new Part(layer, part);
        }
      }
    }
    return null;
  }

  @Test
  public void everyClassIsInALayer() {
    noClasses()
        .that()
        .haveNameNotMatching(".*package-info")
        .should()
        .resideOutsideOfPackages(packagesOf(LAYERS.stream().flatMap(List::stream)))
        .check(classes);
  }

  @Test
  public void fewClassesKnowTheMirror() {
    assertEquals(Set.of("Main", "NodeFeatures", "TopicChanges"), usersOf("milena.mirror.."));
  }

  @Test
  public void fewClassesKnowTheSchemaRegistry() {
    assertEquals(
        Set.of(
            // assemble the command line, a run, and the ports that outlive a run
            "Main",
            "NodeFeatures",
            "NodeRuns",
            // encode or decode records
            "ConsumeCommand",
            "ProduceCommand",
            "ValueDecoder",
            // skips the ids that a backup may lack
            "RestoredSchemas"),
        usersOf("milena.schemas.."));
  }

  @Test
  public void fewClassesKnowEncryption() {
    assertEquals(
        Set.of(
            // assemble the command line and a run
            "Main",
            "NodeFeatures",
            // tools that read encrypted logs without a running node
            "BackupCommand",
            "LogCommand",
            "LogKeysCommand",
            "NodeFiles",
            "RemoteKeyUse"),
        usersOf("milena.encryption.."));
  }

  /** Returns the top-level classes outside a feature that depend on it. */
  private static Set<String> usersOf(String... feature) {
    return classes.stream()
        .filter(resideInAnyPackage(feature))
        .flatMap(type -> type.getDirectDependenciesToSelf().stream())
        .map(Dependency::getOriginClass)
        .filter(resideInAnyPackage(feature).negate())
        .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
        .collect(Collectors.toSet());
  }

  @Test
  public void packagesFormNoCycles() {
    slices()
        .matching("milena.(**)")
        .should()
        .beFreeOfCycles()
        .because("of two packages that need each other, neither can be read or changed alone")
        .check(classes);
  }

  @Test
  public void topLevelClassesHaveUniqueNames() {
    Map<String, List<String>> packagesByName =
        classes.stream()
            .filter(JavaClass::isTopLevelClass)
            .collect(
                Collectors.groupingBy(
                    JavaClass::getSimpleName,
                    Collectors.mapping(JavaClass::getPackageName, Collectors.toList())));
    packagesByName.remove("package-info");
    packagesByName.values().removeIf(packages -> packages.size() == 1);
    assertEquals(Map.of(), packagesByName);
  }

  @Test
  public void nothingBelowTheLineKnowsAkka() {
    noClasses()
        .that(BELOW_AKKA)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("akka..", "scala..", "io.netty..", "org.apache.ratis..")
        .because(
            "protocol decisions are plain, single-threaded, deterministic objects: the actor, the"
                + " socket and the Raft log around them are other packages' affair")
        .check(classes);
  }

  @Test
  public void theReplicaRunsWithoutAnActorOrASystemClock() {
    String actors =
        "PartitionReplica|(ReplicaBehavior|ReplicaMove|ReplicaUpkeep|LateAppends|LeaderProposal|PendingLogReport)(\\$.*)?";
    // These measure durations for metrics, and name the directory of a move.
    String services = "ReplicaHost|ReplicaGauges|ReplicaDirectory";
    noClasses()
        .that()
        .resideInAPackage("milena.broker.partition")
        .and()
        .haveNameNotMatching(".*\\.(" + actors + ")")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("akka..", "scala..", "io.netty..", "milena.common.threads")
        .because("the simulation runs these classes: use Recipient and ReplicaRuntime")
        .check(classes);
    noClasses()
        .that()
        .resideInAPackage("milena.broker.partition")
        .and()
        .haveNameNotMatching(".*\\.(" + actors + "|" + services + ")")
        .should(callMethodWhere(isClockOrDie()))
        .because("a seed must reproduce a simulation")
        .check(classes);
  }

  /**
   * A class waits for its superclass to be initialised, and for its interfaces with default
   * methods. If that one makes a constant of the class meanwhile, on another thread, both wait for
   * ever.
   */
  @Test
  public void noTypeMakesAConstantOfASubtypeThatWaitsForIt() {
    List<String> found =
        classes.stream()
            .filter(
                type ->
                    !type.isInterface()
                        || type.getMethods().stream()
                            .anyMatch(method -> method.reflect().isDefault()))
            .flatMap(type -> type.getStaticInitializer().stream())
            .flatMap(initializer -> initializer.getConstructorCallsFromSelf().stream())
            .filter(call -> !call.getTargetOwner().isAnonymousClass())
            .filter(
                call -> call.getOriginOwner().getAllSubclasses().contains(call.getTargetOwner()))
            .map(call -> call.getDescription())
            .toList();
    assertEquals(List.of(), found);
  }

  @Test
  public void nothingBelowTheLineReadsAClockOrRollsADieOrStartsAThread() {
    noClasses()
        .that(BELOW_AKKA)
        .should(callMethodWhere(isClockOrDie()))
        .because(
            "time and randomness come in as arguments, so that a failure found under a seed can be"
                + " run again")
        .check(classes);
    noClasses()
        .that(BELOW_AKKA)
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are threads, executors or sources of chance",
                c ->
                    c.isAssignableTo(Thread.class)
                        || c.getPackageName().equals("milena.common.threads")
                        || c.isAssignableTo(java.util.concurrent.Executor.class)
                        || c.isAssignableTo(java.util.Timer.class)
                        || c.isAssignableTo(java.util.Random.class)))
        .because("single-threaded code needs no thread, and repeatable code no chance")
        .check(classes);
  }

  /** New state belongs to an actor, which publishes immutable values. Don't add to this list. */
  @Test
  public void onlyTheseClassesBelowTheLineTakeLocks() {
    Set<String> allowed =
        Set.of(
            // A log's writer shares these files with readers and flushes, which block. A rename or
            // a close must exclude them, and a compare-and-set can't undo I/O.
            "IndexFile",
            "LogDirectory",
            "OpenSegments",
            "Segment",
            "SegmentFile",
            "SegmentIndexes",
            "SegmentList",
            "TierMark",
            // Plugins expect one call at a time.
            "LockedDeserializer",
            "PluginLimits",
            // Several threads change these limits and caches, and need the result at once.
            "JsonSchema",
            "RateLimiter",
            "SchemaCache",
            "SourceBudget",
            "VerificationGuards",
            // Any thread reports to health and metrics, also while actors hang or have stopped.
            "MetricBeans",
            "MirrorHealth",
            "MirrorMetrics",
            "Problems",
            "ReplicaCounters");
    assertEquals(
        new TreeSet<>(allowed),
        classes.stream()
            .filter(BELOW_AKKA)
            .filter(LayeringTest::takesLocks)
            .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  /** ArchUnit doesn't see synchronized blocks, so this reads the source. */
  private static boolean takesLocks(JavaClass type) {
    if (!type.isTopLevelClass()) {
      return false;
    }
    try {
      Path source = Path.of("src/main/java", type.getName().replace('.', '/') + ".java");
      return LOCK.matcher(Files.readString(source)).find();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** New state belongs to an actor. Threads are for event loops and for calls that block. */
  @Test
  public void onlyTheseClassesOfANodeCreateThreads() {
    Set<String> allowed =
        Set.of(
            // event loops and dispatchers
            "EventLoops",
            "FairHostedExecutor",
            "NetworkLoop",
            // TLS handshakes, authentication and connecting
            "BrokerConnections",
            "LoginQueue",
            "Logins",
            "NodeGreeting",
            "NodePort",
            // Ratis, remote storage, key services and plugins
            "GroupPluginLoader",
            "KeySettings",
            "LogWorkerWaker",
            "ParallelCalls",
            "PluginUpkeep",
            "RunningPlugin",
            "S3Upload",
            "TierThreads",
            "VoterServer",
            // slow requests
            "Console",
            "MetricsPage",
            "MirrorRequests",
            "SchemaRegistry",
            // starting and stopping
            "RunningNode",
            "StartupThread");
    assertEquals(
        new TreeSet<>(allowed),
        classes.stream()
            .filter(
                resideInAnyPackage("milena.common.threads", "milena..cli..", "milena.testkit..")
                    .negate())
            .filter(
                type ->
                    type.getCodeUnitAccessesFromSelf().stream()
                        .anyMatch(LayeringTest::createsThreads))
            .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  private static boolean createsThreads(JavaAccess<?> call) {
    JavaClass owner = call.getTargetOwner();
    return call.getName().equals("<init>")
        ? owner.isAssignableTo(Thread.class)
            || owner.isAssignableTo(ThreadPoolExecutor.class)
            || owner.isAssignableTo(ForkJoinPool.class)
            || owner.getSimpleName().endsWith("EventLoopGroup")
        : owner.isEquivalentTo(Executors.class) && call.getName().startsWith("new")
            || owner.isEquivalentTo(Threads.class) && !call.getName().equals("resize");
  }

  @Test
  public void onlyTheToolsUseKafkasClients() {
    noClasses()
        .that()
        .resideInAPackage("milena..")
        .and()
        .resideOutsideOfPackages(
            "milena.cli.client..",
            "milena.*.cli",
            "milena.testkit..",
            "milena.client.network",
            "milena.mirror.runtime..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("org.apache.kafka.clients..")
                .and(DescribedPredicate.not(isWhatStreamsShareWithClients())))
        .because("kafka-clients is here for the wire format; its clients are for those outside")
        .check(classes);
  }

  @Test
  public void theKafkaPortLinkUsesOnlyTheNetworkLayer() {
    noClasses()
        .that()
        .resideInAPackage("milena.streams.port")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.apache.kafka.clients.*..", "akka..", "milena.broker..")
        .because("it is a link under the streams' own engine, in applications without a broker")
        .check(classes);
  }

  @Test
  public void theClientNeedsNeitherAkkaNorNettyNorTheBroker() {
    noClasses()
        .that()
        .resideInAPackage("milena.client..")
        .should()
        .dependOnClassesThat()
        .resideOutsideOfPackages(
            "java..",
            "org.slf4j",
            "org.apache.kafka..",
            "milena.client..",
            "milena.common",
            "milena.common.threads")
        .because("streams use it in applications that have only kafka-clients")
        .check(classes);
  }

  @Test
  public void onlyTheTransportsReadResponsesFromAConnection() {
    noClasses()
        .that()
        .resideOutsideOfPackages("milena.client.network", "milena.kafka.interbroker")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("org\\.apache\\.kafka\\..*\\.(NetworkClient|KafkaClient|Selector)")
        .orShould()
        .callMethod(ResponseHeader.class, "parse", ByteBuffer.class, short.class)
        .orShould()
        .callMethod(AbstractResponse.class, "parseResponse", ByteBuffer.class, RequestHeader.class)
        .because("a second client would repeat deadlines and correlation ids: use a BrokerClient")
        .check(classes);
  }

  @Test
  public void coordinatorsAreLookedUpInOnePlace() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(CoordinatorLink.class)
        .should()
        .callConstructor(FindCoordinatorRequestData.class)
        .check(classes);
  }

  @Test
  public void onlyTwoClassesReadTheStateOfAkkasStreams() {
    noClasses()
        .that()
        .haveNameNotMatching("milena.streams.engine.Stream(Outcome|Identity)")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("akka.stream.impl..")
        .because("it differs between Akka's versions")
        .check(classes);
  }

  @Test
  public void nothingIsJavaSerialised() {
    noClasses()
        .that()
        .resideInAPackage("milena..")
        .and()
        // Both ends of the test kit's pipe are one release, and nobody else can write to it.
        .resideOutsideOfPackage("milena.testkit.process")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("java.rmi..")
                .or(
                    DescribedPredicate.describe(
                        "are Java's object streams",
                        c ->
                            c.getName().equals("java.io.ObjectInputStream")
                                || c.getName().equals("java.io.ObjectOutputStream"))))
        .because("what crosses nodes has a format that is written down and can change")
        .check(classes);
  }

  @Test
  public void onlyStreamsAndToolsSpeakInKafkasRecordsAndAssignors() {
    noClasses()
        .that()
        .resideInAPackage("milena..")
        .and()
        .resideOutsideOfPackages(
            "milena.streams..", "milena.cli.client..", "milena.*.cli", "milena.testkit..")
        .should()
        .dependOnClassesThat(isWhatStreamsShareWithClients())
        .because("what a user of the streams holds in hand is no way to talk inside")
        .check(classes);
  }

  /**
   * Shared values and the encoding of assignments, so that streams and Kafka's consumers can share
   * a group.
   */
  private static DescribedPredicate<JavaClass> isWhatStreamsShareWithClients() {
    return DescribedPredicate.describe(
        "are the values of Kafka's clients, or their assignors",
        c ->
            c.getBaseComponentType()
                .getName()
                .matches(
                    "org\\.apache\\.kafka\\.clients\\."
                        + "(producer\\.(ProducerRecord|RecordMetadata"
                        + "|Partitioner|ProducerInterceptor|BufferExhaustedException)"
                        + "|consumer\\.(ConsumerRecords?|ConsumerGroupMetadata|ConsumerInterceptor"
                        + "|OffsetAndMetadata|OffsetAndTimestamp|AcknowledgeType"
                        + "|ConsumerPartitionAssignor.*|internals\\.ConsumerProtocol"
                        + "|[A-Za-z]*Exception))"));
  }

  private static String[] packagesOf(Stream<String> parts) {
    return parts
        .flatMap(part -> Stream.of(part.split(" ")))
        .map(name -> "milena." + name + "..")
        .toArray(String[]::new);
  }

  private static DescribedPredicate<JavaMethodCall> isClockOrDie() {
    return DescribedPredicate.describe(
        "read a clock or roll a die",
        call -> {
          String owner = call.getTargetOwner().getName();
          String method = call.getName();
          return owner.equals("java.lang.System")
                  && (method.equals("currentTimeMillis") || method.equals("nanoTime"))
              || owner.startsWith("java.time.") && method.equals("now")
              || owner.equals("java.time.Clock") && method.startsWith("system")
              || owner.equals("java.lang.Math") && method.equals("random")
              || owner.equals("java.util.UUID") && method.equals("randomUUID")
              || owner.equals("org.apache.kafka.common.Uuid") && method.equals("randomUuid");
        });
  }
}
