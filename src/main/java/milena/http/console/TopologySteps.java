package milena.http.console;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import milena.common.SinceKafka;
import milena.http.console.GroupPage.Step;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescriptionNode;

/** Lists the topology of a streams group, as its members have described it. */
@SinceKafka("4.4")
final class TopologySteps {
  private static final short DESCRIBE_VERSION = 1;
  private static final int STEPS_MAX = 500;
  private static final Comparator<TopologyDescriptionNode> SOURCES_FIRST =
      Comparator.comparing(TopologyDescriptionNode::nodeType);

  private TopologySteps() {}

  /** The first steps; none if the coordinator has no description, or doesn't respond. */
  static List<Step> of(ClusterAccess cluster, int coordinator, String group) {
    var request =
        new StreamsGroupDescribeRequestData()
            .setGroupIds(List.of(group))
            .setIncludeTopologyDescription(true);
    return BrokerQueries.each(
            List.of(coordinator),
            broker ->
                BrokerQueries.withShortTimeout(cluster).call(broker, request, DESCRIBE_VERSION))
        .values()
        .stream()
        .flatMap(response -> ((StreamsGroupDescribeResponseData) response).groups().stream())
        .flatMap(each -> Stream.ofNullable(each.topologyDescription()))
        .flatMap(TopologySteps::steps)
        .limit(STEPS_MAX)
        .toList();
  }

  private static Stream<Step> steps(TopologyDescription description) {
    return Stream.concat(
        description.subtopologies().stream()
            .flatMap(
                each ->
                    each.nodes().stream()
                        .sorted(SOURCES_FIRST)
                        .map(node -> step(each.subtopologyId(), node))),
        description.globalStores().stream()
            .flatMap(
                each ->
                    Stream.of(step("global", each.source()), step("global", each.processor()))));
  }

  private static Step step(String subtopology, TopologyDescriptionNode node) {
    return new Step(
        subtopology,
        node.name(),
        node.sourceTopics(),
        node.stores(),
        node.sinkTopic(),
        node.successors());
  }
}
