package milena.it.protocol;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import milena.testing.WireClient;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Requests that become many objects, or ask for huge answers, don't fill a node's heap. */
@Category(Slow.class)
public class SmallHeapIT extends JUnitSuite {
  private static final int CLIENTS = 4;

  /** Nearly the most that a heap of 256 MiB admits. */
  private static final int ENTRIES = 70_000;

  @Test
  public void theNodeOutlivesThem() throws Exception {
    try (TestBroker broker =
        TestBroker.start(TestBroker.Kind.MILENA, Map.of(), Map.of("MILENA_HEAP", "256m"))) {
      var ofBroker =
          new DescribeConfigsResource()
              .setResourceType(ConfigResource.Type.BROKER.id())
              .setResourceName("1");
      var settings = new DescribeConfigsRequestData().setIncludeSynonyms(true);
      assertEquals(
          CLIENTS, responses(broker, settings.setResources(Collections.nCopies(10_000, ofBroker))));
      assertEquals(
          0, responses(broker, settings.setResources(Collections.nCopies(400_000, ofBroker))));

      List<String> names = IntStream.range(0, ENTRIES).mapToObj(Integer::toString).toList();
      assertTrue(responses(broker, new FindCoordinatorRequestData().setCoordinatorKeys(names)) > 0);
      assertTrue(responses(broker, new DescribeGroupsRequestData().setGroups(names)) > 0);

      var election = new ElectLeadersRequestData();
      var topic = new ElectLeadersRequestData.TopicPartitions().setTopic("t".repeat(4000));
      election.topicPartitions().add(topic.setPartitions(Collections.nCopies(30_000, 0)));
      assertEquals(0, responses(broker, election));

      assertEquals(broker.outputTail(), CLIENTS, responses(broker, new MetadataRequestData()));
    }
  }

  /** How many of the clients that send this at once get an answer. */
  private static int responses(TestBroker broker, ApiMessage request) throws IOException {
    byte[] frame = WireClient.frame(request, ApiKeys.forId(request.apiKey()).latestVersion(), 1);
    List<WireClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new WireClient(broker.address()));
      clients.get(i).sendRaw(frame);
    }
    int responses = 0;
    for (WireClient client : clients) {
      try (client) {
        client.receiveFrame();
        responses++;
      } catch (IOException closed) {
        assertTrue(broker.outputTail(), broker.isAlive());
      }
    }
    return responses;
  }
}
