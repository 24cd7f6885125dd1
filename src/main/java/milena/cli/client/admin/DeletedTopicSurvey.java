package milena.cli.client.admin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.cli.client.CommandFailure;
import milena.cli.client.DirectBrokerClient;
import milena.common.TaggedField;
import milena.kafka.api.admin.cluster.DeletedTopicStatus;
import milena.kafka.api.admin.cluster.LogDirsQueries;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;

/**
 * Holds what the running brokers have of deleted topics.
 *
 * @param statuses of all brokers, so a topic appears once for each
 */
record DeletedTopicSurvey(List<DeletedTopicStatus> statuses) {

  /** Returns empty if a broker doesn't know the query. */
  static Optional<DeletedTopicSurvey> of(DirectBrokerClient client, Collection<Node> brokers)
      throws IOException {
    var request =
        new DescribeLogDirsRequest.Builder(LogDirsQueries.request(TaggedField.DELETED_TOPICS));
    List<DeletedTopicStatus> statuses = new ArrayList<>();
    for (Node broker : brokers) {
      var response =
          (DescribeLogDirsResponseData) client.ask(broker, request, client.timeoutMs()).data();
      Errors.forCode(response.errorCode()).maybeThrow();
      Optional<List<DeletedTopicStatus>> own = LogDirsQueries.deletedTopicsIn(response);
      if (own.isEmpty()) {
        return Optional.empty();
      }
      statuses.addAll(own.get());
    }
    return Optional.of(new DeletedTopicSurvey(statuses));
  }

  static DeletedTopicSurvey require(DirectBrokerClient client, Collection<Node> brokers)
      throws IOException {
    return of(client, brokers)
        .orElseThrow(
            () -> new CommandFailure("All brokers must run Milena 0.5 or later for this."));
  }

  /** The topics that can be undeleted, the oldest first. */
  List<DeletedTopicStatus> topics() {
    Set<String> seen = new HashSet<>();
    return statuses.stream().filter(each -> each.name() != null && seen.add(each.id())).toList();
  }

  /** The topics with this name, and with this id unless it is empty. */
  List<DeletedTopicStatus> matching(String name, String id) {
    return topics().stream()
        .filter(topic -> topic.name().equals(name) && (id.isEmpty() || id.equals(topic.id())))
        .toList();
  }

  /** The partitions of which no running broker has a complete replica. */
  Set<Integer> incomplete(DeletedTopicStatus topic) {
    Set<Integer> partitions =
        new TreeSet<>(IntStream.range(0, topic.partitions()).boxed().toList());
    about(topic).forEach(each -> each.complete().forEach(partitions::remove));
    return partitions;
  }

  boolean hasFiles(DeletedTopicStatus topic) {
    return about(topic).anyMatch(DeletedTopicStatus::hasFiles);
  }

  List<String> leftovers(DeletedTopicStatus topic) {
    return about(topic)
        .flatMap(each -> Stream.ofNullable(each.leftovers()).flatMap(List::stream))
        .toList();
  }

  private Stream<DeletedTopicStatus> about(DeletedTopicStatus topic) {
    return statuses.stream().filter(each -> each.id().equals(topic.id()));
  }
}
