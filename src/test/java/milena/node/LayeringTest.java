package milena.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethodWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.Assert.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.client.CoordinatorLink;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * The layers in docs/architecture.md: a package imports only from lower layers, or from neighbours
 * named here.
 */
public class LayeringTest extends JUnitSuite {

  /** From the lowest layer up; packages of one layer don't import each other. */
  private static final List<List<String>> LAYERS =
      List.of(
          List.of("common", "threads"),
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
              "schema",
              "mirror",
              "tier"),
          List.of("store", "client"),
          List.of("broker"),
          List.of("kafka", "streams"),
          List.of("interbroker", "keys", "lag", "restore"),
          List.of("http"),
          List.of("node"),
          List.of("cli", "testkit"));

  /** Below the Akka line: plain objects that a simulation can run by the thousand. */
  private static final String[] BELOW_AKKA = {
    "milena.common..",
    "milena.record..",
    "milena.log..",
    "milena.metadata..",
    "milena.replication..",
    "milena.group..",
    "milena.share..",
    "milena.transaction..",
    "milena.access..",
    "milena.quota..",
    "milena.schema..",
    "milena.mirror..",
    "milena.tier..",
    "milena.metrics..",
    "milena.streams.core.."
  };

  private static JavaClasses classes;

  @BeforeClass
  public static void readClasses() {
    classes =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("milena");
  }

  @Test
  public void packagesSeeOnlyLowerLayers() {
    for (int layer = 0; layer < LAYERS.size(); layer++) {
      for (String name : LAYERS.get(layer)) {
        String[] hidden = hiddenFrom(layer, name);
        if (hidden.length > 0) {
          noClasses()
              .that()
              .resideInAPackage("milena." + name + "..")
              .should()
              .dependOnClassesThat()
              .resideInAnyPackage(hidden)
              .because(
                  "milena."
                      + name
                      + " is in layer "
                      + layer
                      + ": it must be usable, testable and readable without what is above and"
                      + " beside it; hand in what it needs as a value or an interface of its own")
              .allowEmptyShould(true)
              .check(classes);
        }
      }
    }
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
        .that()
        .resideInAnyPackage(BELOW_AKKA)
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
        .resideInAnyPackage("akka..", "scala..", "io.netty..", "milena.threads")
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
        .that()
        .resideInAnyPackage(BELOW_AKKA)
        .should(callMethodWhere(isClockOrDie()))
        .because(
            "time and randomness come in as arguments, so that a failure found under a seed can be"
                + " run again")
        .check(classes);
    noClasses()
        .that()
        .resideInAnyPackage(BELOW_AKKA)
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are threads, executors or sources of chance",
                c ->
                    c.isAssignableTo(Thread.class)
                        || c.getPackageName().equals("milena.threads")
                        || c.isAssignableTo(java.util.concurrent.Executor.class)
                        || c.isAssignableTo(java.util.Timer.class)
                        || c.isAssignableTo(java.util.Random.class)))
        .because("single-threaded code needs no thread, and repeatable code no chance")
        .check(classes);
  }

  @Test
  public void onlyTheToolsUseKafkasClients() {
    noClasses()
        .that()
        .resideInAPackage("milena..")
        .and()
        .resideOutsideOfPackages(
            "milena.cli.client..",
            "milena.testkit..",
            "milena.client.network",
            "milena.kafka.mirror..")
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
            "milena.threads")
        .because("streams use it in applications that have only kafka-clients")
        .check(classes);
  }

  @Test
  public void onlyTheTransportsReadResponsesFromAConnection() {
    noClasses()
        .that()
        .resideOutsideOfPackages("milena.client.network", "milena.interbroker")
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
        .resideOutsideOfPackages("milena.streams..", "milena.cli.client..", "milena.testkit..")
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

  private static String[] hiddenFrom(int layer, String name) {
    List<String> hidden = new ArrayList<>();
    for (int other = layer; other < LAYERS.size(); other++) {
      for (String neighbour : LAYERS.get(other)) {
        if (!neighbour.equals(name)) {
          hidden.add("milena." + neighbour + "..");
        }
      }
    }
    return hidden.toArray(String[]::new);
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
