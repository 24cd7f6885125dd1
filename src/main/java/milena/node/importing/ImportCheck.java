package milena.node.importing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.log.disk.LogDirectory;
import milena.metadata.TopicImage;
import milena.transaction.TransactionRecords;
import org.apache.kafka.common.internals.Topic;

/**
 * Finds the errors that prevent importing a Kafka node's data, and the state that the import loses
 * or changes.
 *
 * @param obstacles the error messages; any of them prevents the import
 * @param losses the warnings
 */
public record ImportCheck(List<String> obstacles, List<String> losses) {
  public ImportCheck {
    obstacles = List.copyOf(obstacles);
    losses = List.copyOf(losses);
  }

  /** Reviews a node's data, and changes nothing. */
  public static ImportCheck of(KafkaNode node) throws IOException {
    List<String> obstacles = new ArrayList<>();
    Set<String> transactions = new TreeSet<>();
    for (LogDirectory directory : node.logs()) {
      if (!directory.wasStoppedCleanly()) {
        obstacles.add(
            directory.path()
                + " was not closed cleanly: start Kafka once more, and stop it with SIGTERM.");
      }
    }
    if (node.config().quorum().voters().size() < 2 && node.cluster().voters().size() > 1) {
      obstacles.add(
          "The cluster has the controllers "
              + node.cluster().voters()
              + ": list all of them in controller.quorum.voters, as id@host:port.");
    }
    List<TopicImage> topics = new ArrayList<>(node.image().topics().values());
    topics.sort(Comparator.comparing(TopicImage::name));
    for (TopicImage topic : topics) {
      reviewTopic(topic, obstacles);
      for (Path log : node.replicas(topic)) {
        if (SegmentFiles.anyOld(log)) {
          obstacles.add(
              log
                  + " has records in the format of Kafka 0.10 or earlier: copy the topic to a new"
                  + " one with Kafka, and delete it.");
        } else if (topic.name().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
          transactions.addAll(openTransactions(log));
        }
      }
    }
    TieredLogs.obstacle(node).ifPresent(obstacles::add);
    return new ImportCheck(obstacles, transactions.stream().map(ImportCheck::aborted).toList());
  }

  private static void reviewTopic(TopicImage topic, List<String> obstacles) {
    if (topic.partitions().stream().anyMatch(each -> each.reassignment().isUnderWay())) {
      obstacles.add(
          "Replicas of "
              + topic.name()
              + " are being moved: start Kafka again, and let the moves finish or cancel them.");
    }
  }

  private static Set<String> openTransactions(Path log) throws IOException {
    Map<String, Boolean> open = new HashMap<>();
    SegmentFiles.read(
        log,
        (key, value) ->
            TransactionRecords.read(key, value)
                .ifPresent(
                    read ->
                        open.put(
                            read.transactionalId(),
                            read.metadata() != null && !read.metadata().partitions().isEmpty())));
    open.values().removeIf(isOpen -> !isOpen);
    return open.keySet();
  }

  private static String aborted(String transactionalId) {
    return "The transaction of " + transactionalId + " is open: it is aborted when it times out.";
  }
}
