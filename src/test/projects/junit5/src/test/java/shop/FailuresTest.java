package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.ExecutionException;
import milena.node.MilenaNode;
import milena.testkit.Contents;
import milena.testkit.Faults;
import milena.testkit.MilenaCluster;
import milena.testkit.junit5.MilenaTest;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@MilenaTest(topics = "orders")
class FailuresTest {
  @BeforeEach
  void reset(MilenaCluster cluster) {
    cluster.reset();
  }

  @Test
  void aRefusedOrderIsNotStored(MilenaNode broker, Faults faults, Contents contents) {
    faults.refuseWrites("orders", 1, "TOPIC_AUTHORIZATION_FAILED");
    ExecutionException refused =
        assertThrows(ExecutionException.class, () -> Shop.order(broker.bootstrapServers(), "tea"));
    assertEquals(TopicAuthorizationException.class, refused.getCause().getClass());
    assertEquals(List.of(), contents.records("orders"));
  }

  @Test
  void theOnlyNodeComesBackAtItsAddress(MilenaCluster cluster) throws Exception {
    String servers = cluster.bootstrapServers();
    Shop.order(servers, "tea");
    cluster.killNode(1);
    cluster.startNode(1);
    assertTrue(Shop.cook(servers, "tea"));
  }

  @Nested
  @MilenaTest(nodes = 3, topics = "orders", config = "min.insync.replicas=2")
  class WithThreeNodes {
    @Test
    void ordersSurviveANode(MilenaCluster cluster, Contents contents) throws Exception {
      cluster.killNode(2);
      Shop.order(cluster.bootstrapServers(), "tea");
      assertEquals(1, contents.awaitRecords("orders", 1).size());
    }
  }
}
