package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.node.MilenaNode;
import milena.testkit.Contents;
import milena.testkit.MilenaCluster;
import milena.testkit.junit5.MilenaTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.annotation.DirtiesContext;

/** Which tests share a broker, and how long it lives. */
@ShopTest
class ContextsTest {
  private static final Set<MilenaNode> SHARED = ConcurrentHashMap.newKeySet();

  @AfterAll
  static void equalAnnotationsHaveSharedOneBroker() {
    assertEquals(1, SHARED.size());
  }

  @Test
  void propertyBeanAndParameterAreOneBroker(
      MilenaNode parameter,
      @Autowired MilenaNode bean,
      @Value("${spring.kafka.bootstrap-servers}") String property) {
    assertSame(bean, parameter);
    assertEquals(parameter.bootstrapServers(), property);
    SHARED.add(parameter);
  }

  @Nested
  class WithoutAnAnnotation {
    @Test
    void followsTheClassAroundIt(MilenaNode broker) {
      SHARED.add(broker);
    }
  }

  @Nested
  @MilenaTest(topics = {"orders:3", "bills"})
  class WithAnEqualAnnotation {
    @Test
    void sharesTheBroker(MilenaNode broker) {
      SHARED.add(broker);
    }
  }

  @Nested
  @MilenaTest(nodes = 3, topics = {"orders:2", "bills"})
  @DirtiesContext
  class WithAnotherAnnotation {
    @Test
    void hasItsNodesAndTopics(
        MilenaCluster cluster, @Autowired KafkaTemplate<String, String> kafka) {
      assertEquals(List.of(1, 2, 3), cluster.nodeIds());
      assertEquals(2, kafka.partitionsFor("orders").size());
      assertEquals(3, kafka.partitionsFor("orders").get(0).replicas().length);
    }
  }

  @Nested
  @MilenaTest(topics = {"orders:4", "bills"})
  @DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
  class Dirtying extends EachWithItsOwn {}

  @Nested
  @MilenaTest(topics = {"orders", "bills"}, per = MilenaTest.Per.METHOD)
  class PerMethod extends EachWithItsOwn {}

  abstract static class EachWithItsOwn {
    private static Books earlierBooks;
    private static String earlierAddress;

    @Autowired Books books;

    @RepeatedTest(2)
    void theEarlierBrokerHasEndedAfterItsProgram(MilenaNode broker, Contents contents) {
      assertEquals(List.of(), contents.records("bills"));
      if (earlierBooks != null) {
        assertTrue(earlierBooks.areClosed());
        assertTrue(earlierAddress.equals(broker.bootstrapServers()) || !listens(earlierAddress));
      }
      earlierBooks = books;
      earlierAddress = broker.bootstrapServers();
    }

    private static boolean listens(String address) {
      String[] parts = address.split(":");
      try (Socket socket = new Socket(parts[0], Integer.parseInt(parts[1]))) {
        return socket.isConnected();
      } catch (IOException refused) {
        return false;
      }
    }
  }
}
