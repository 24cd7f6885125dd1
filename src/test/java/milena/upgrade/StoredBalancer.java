package milena.upgrade;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import milena.balancer.api.BalancerQuery;
import milena.balancer.core.BalancerStatus;
import milena.cli.client.DirectBrokerClient;
import milena.it.fixture.Await;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerChange.Action;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;

/**
 * This class adds the state of the balancer, which release 0.5 introduced. The balancer is paused,
 * and has yet to give a topic a replica on every node.
 */
final class StoredBalancer {
  static final String TOPIC = "underreplicated";

  private StoredBalancer() {}

  static void fill(String servers, int nodes) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
    }
    StoredCluster.produce(servers, "none", TOPIC, 10, 20);
    change(servers, BalancerChange.of(Action.PAUSE));
    change(servers, new BalancerChange(Action.SET_FACTOR, List.of(), List.of(TOPIC), nodes));
  }

  static void finishesWhenResumed(String servers, int nodes) {
    var query = BalancerQuery.FIELDS.queryRequest(new BalancerQuery(false, false));
    BalancerStatus status =
        send(servers, new DescribeLogDirsRequest.Builder(query), BalancerStatus.class);
    assertTrue("the balancer is still paused", status.paused());
    assertEquals(nodes > 1, status.hasRequests());
    change(servers, BalancerChange.of(Action.RESUME));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      Await.until(
          TOPIC + " has an in-sync replica on every node",
          () -> {
            var topic = admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC);
            return topic.partitions().get(0).isr().size() == nodes;
          });
    }
  }

  private static void change(String servers, BalancerChange change) {
    var request = BalancerQuery.FIELDS.changeRequest(change);
    send(servers, new AlterPartitionReassignmentsRequest.Builder(request), String.class);
  }

  private static <T> T send(String servers, AbstractRequest.Builder<?> request, Class<T> result) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", servers);
    try (DirectBrokerClient brokers = new DirectBrokerClient(settings)) {
      var response = brokers.ask(brokers.first(), request, brokers.timeoutMs());
      return BalancerQuery.FIELDS.resultIn(response.data(), result);
    }
  }
}
