package milena.it.tier;

import static milena.it.tier.TieredTopic.bytes;
import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import milena.it.fixture.Await;
import milena.testing.FaultProxy;
import milena.testing.FaultProxy.Fault;
import milena.testing.FaultProxy.Request;
import milena.testing.Slow;
import milena.testkit.Standstill;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/** Copies, lists and deletions fail, and no record is lost. */
@Category(Slow.class)
public class StoreFaultsIT extends BehindFaultProxy {
  @Test
  public void aStoreThatIsAwayHoldsUpNoStopNoStartAndNoProducerAndIsReported() throws Exception {
    awaitHealth();
    TieredTopic hanging = TieredTopic.empty(cluster, List.of(2));
    FaultProxy.Rule silence = proxy.spoil(Fault.SILENT, copyOf(hanging));
    hanging.write(0, 150);
    Await.until("a copy hangs", () -> silence.hits() > 0);
    assertTrue("a clean stop", cluster.node(2).stop());
    cluster.kill(2);
    proxy.reject();
    cluster.start(2);
    TieredTopic topic = TieredTopic.empty(cluster, List.of(2, 1), "retention.bytes", 1);
    topic.write(0, 250);

    String line = awaitTold("Node 2 can't use remote storage s3://logs");
    assertTrue(line, line.contains(proxy.endpoint() + " accepts no connections"));
    assertTrue(line, line.contains("no segment is deleted before its upload"));
    assertTrue(page(2, "/metrics").contains("milena_tier_store_failing 1"));
    assertEquals(bytes(200), metric(2, "copylagbytes", topic));
    assertEquals(offsets(0, 250), topic.read());
    assertEquals(0, topic.firstOnDisk(1));

    proxy.heal();
    topic.awaitOffset(OffsetSpec.earliest(), 200);
    topic.awaitStored();
    awaitHealth();
    assertEquals(List.of(line), log.containing("Node 2 can't use"));
    assertEquals(bytes(200), metric(2, "copybytes_total", topic));
    assertEquals(2, metric(2, "deleterequests_total", topic));
  }

  @Test
  public void spoiledCopiesAreRepeatedAndLeaveOneWholeObjectEach() throws Exception {
    awaitHealth();
    Map<Fault, TieredTopic> topics = new EnumMap<>(Fault.class);
    Map<Fault, FaultProxy.Rule> rules = new EnumMap<>(Fault.class);
    for (Fault fault :
        List.of(
            Fault.SILENT,
            Fault.RESET,
            Fault.ANSWER_LOST,
            Fault.UNAVAILABLE,
            Fault.DENIED,
            Fault.FULL)) {
      TieredTopic topic = TieredTopic.empty(cluster, List.of(1), "retention.bytes", 1);
      topics.put(fault, topic);
      rules.put(fault, proxy.spoil(fault, copyOf(topic)));
      topic.write(0, 250);
    }
    awaitTold("Node 1 can't use remote storage");
    for (Fault fault : topics.keySet()) {
      TieredTopic topic = topics.get(fault);
      Await.until(
          fault + " is met",
          () ->
              fault == Fault.SILENT
                  ? rules.get(fault).hits() > 0
                  : metric(1, "copyerrors_total", topic) > 0);
      assertEquals("" + fault, offsets(0, 250), topic.read());
      assertEquals("" + fault, 2, metric(1, "copylagsegments", topic));
      topic.set("retention.bytes", -1);
    }
    TieredTopic spared = TieredTopic.empty(cluster, List.of(1));
    spared.write(0, 150);
    spared.awaitStored(0);

    proxy.heal();
    for (TieredTopic topic : topics.values()) {
      Await.until("all is copied", () -> metric(1, "copybytes_total", topic) == bytes(200));
      assertWhole(topic, 2);
    }
    awaitHealth();
  }

  @Test
  public void listsThatLackObjectsCostCopiesAndNothingElse() throws Exception {
    for (Fault fault : List.of(Fault.EMPTY_LIST, Fault.WITHOUT_NEWEST)) {
      TieredTopic topic = copied(2, 1);
      try (FaultProxy.Rule rule = proxy.spoil(fault, it -> it.isList() && it.isOf(topic.name()))) {
        topic.place(1, 2);
        int lacking = fault == Fault.EMPTY_LIST ? 2 : 1;
        Await.until("it copies again", () -> objectsOf(topic).size() == 2 + lacking);
        assertTrue(rule.hits() > 0);
        assertEquals(offsets(0, 250), topic.read());
      }
      topic.set("retention.bytes", 1);
      topic.awaitOffset(OffsetSpec.earliest(), 200);
      topic.place(2, 1);
      topic.awaitStored();
    }
  }

  @Test
  public void deletionsThatAreDeniedAreReportedAndMadeLater() throws Exception {
    awaitHealth();
    TieredTopic topic = copied(1);
    proxy.spoil(Fault.DENIED, deletionOf(topic));
    topic.set("retention.bytes", bytes(150));
    String line = awaitTold("answers 403 AccessDenied");
    assertTrue(line, line.contains("Its deletions fail") && !line.contains("Consumers"));
    assertEquals(offsets(100, 250), topic.read());
    assertTrue(metric(1, "deleteerrors_total", topic) > 0);
    proxy.heal();
    topic.awaitStored(100);
  }

  @Test
  public void aLeaderThatWakesReplacedFinishesItsCopyAndItsDeletionWithoutHarm() throws Exception {
    TieredTopic copying = TieredTopic.empty(cluster, List.of(2, 1));
    TieredTopic deleting = copied(2, 1);
    FaultProxy.Rule copy = proxy.spoil(Fault.LATE, first(copyOf(copying)));
    FaultProxy.Rule deletion = proxy.spoil(Fault.LATE, first(deletionOf(deleting)));
    copying.write(0, 250);
    deleting.set("retention.bytes", bytes(150));
    Await.until("both calls have begun", () -> copy.hits() + deletion.hits() == 2);
    deleting.set("retention.bytes", -1);

    Standstill pause = Standstill.pause(cluster.node(2));
    try {
      // An admin client might ask the paused node.
      Await.until("another leads", () -> metric(1, "copybytes_total", copying) == bytes(200));
      copying.write(250, 350);
      deleting.write(250, 350);
      copying.awaitStored(0, 100, 200);
      deleting.awaitStored(100, 200);
      proxy.heal();
    } finally {
      pause.end();
    }
    Await.until("the late copy is stored", () -> objectsOf(copying).size() == 4);
    awaitHealth(); // until it has caught up, the woken node describes itself as the leader
    copying.place(2, 1);
    deleting.place(2, 1);
    for (TieredTopic topic : List.of(copying, deleting)) {
      topic.write(350, 450);
      Await.until("it goes on", () -> metric(2, "copylagsegments", topic) == 0);
    }
    copying.awaitStored(0, 100, 200, 300);
    deleting.awaitStored(100, 200, 300);
    assertEquals(offsets(0, 450), copying.read());
    assertEquals(offsets(100, 450), deleting.read());
  }

  private static TieredTopic copied(Integer... replicas) throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(replicas));
    topic.write(0, 250);
    Await.until("it is copied", () -> metric(replicas[0], "copybytes_total", topic) == bytes(200));
    return topic;
  }

  /** Each object begins with the bytes of its segment's file. */
  private static void assertWhole(TieredTopic topic, int count) throws Exception {
    List<String> keys = objectsOf(topic);
    assertEquals("" + keys, count, keys.size());
    for (String key : keys) {
      Path object = server.bucket("logs").resolve(key);
      String name = object.getFileName().toString().substring(0, 20) + ".log";
      Path segment = cluster.directory(1).resolve("" + topic.partition).resolve(name);
      assertEquals(key, Files.size(segment), Files.mismatch(segment, object));
    }
  }

  private static Predicate<Request> copyOf(TieredTopic topic) {
    return it -> it.isPut() && it.isOf(topic.name()) && it.isOfSegment();
  }

  private static Predicate<Request> deletionOf(TieredTopic topic) {
    return it -> it.method().equals("DELETE") && it.isOf(topic.name()) && it.isOfSegment();
  }

  private static Predicate<Request> first(Predicate<Request> which) {
    AtomicBoolean wasMet = new AtomicBoolean();
    return it -> which.test(it) && !wasMet.getAndSet(true);
  }
}
