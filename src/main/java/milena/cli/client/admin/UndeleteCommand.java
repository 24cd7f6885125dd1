package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.Configs;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.Topics;
import milena.kafka.api.admin.cluster.DeletedTopicStatus;
import milena.metadata.DeletedTopic;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a deleted topic with a CreateTopics request, and waits for its leaders. */
@Command(
    name = "undelete",
    description = {
      "Restores a deleted topic with its id, settings and records. Brokers keep its files for",
      "milena.deleted.topics.ms (one hour), and remote storage keeps the uploaded records of",
      "a tiered topic for milena.tier.deleted.topics.ms (one day)."
    })
@Destructive
final class UndeleteCommand extends ClientCommand {
  private static final long POLL_MS = 200;

  @Parameters(paramLabel = "TOPIC", description = "The topic name.")
  private String name;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "The topic id, if several deleted topics have this name.")
  private String id = "";

  @Option(
      names = {"-c", "--config"},
      paramLabel = "NAME=VALUE",
      description = "Overrides a setting that the topic had. Repeatable.")
  private Map<String, String> configs = new LinkedHashMap<>();

  @Mixin private Confirmation confirmation;

  @Override
  protected void run() throws IOException {
    configs.putAll(Configs.withoutUnits(configs));
    try (DirectBrokerClient client = new DirectBrokerClient(cluster.properties())) {
      try {
        checkFiles(client);
      } catch (ClusterAuthorizationException e) {
        throw new CommandFailure("Undeleting a topic needs Alter and Describe on the cluster.");
      }
      configs.put(DeletedTopic.UNDELETE, id);
      NewTopic topic = new NewTopic(name, Optional.empty(), Optional.empty()).configs(configs);
      reportEach("Undeleted", "undeleted", admin().createTopics(List.of(topic)).values(), Set.of());
      printError(
          "Consumer groups continue at their committed offsets. Share groups, groups that have"
              + " read a new topic of this name, and consumers that were started with assign() since the deletion need 'milena groups reset-offsets'.");
      try {
        awaitLeaders(client.timeoutMs());
      } catch (AuthorizationException e) {
        printError("This user is not authorized to check its partitions.");
      }
    }
  }

  private void checkFiles(DirectBrokerClient client) throws IOException {
    DeletedTopicSurvey survey =
        DeletedTopicSurvey.of(client, await(admin().describeCluster().nodes()))
            .orElse(new DeletedTopicSurvey(List.of()));
    List<DeletedTopicStatus> matches = survey.matching(name, id);
    List<DeletedTopicStatus> tiered = matches.stream().filter(DeletedTopicStatus::tiered).toList();
    if (matches.size() > 1 && tiered.size() == 1) {
      matches = tiered;
      printError(
          "Several deleted topics have this name. The default is the tiered one, "
              + tiered.get(0).id()
              + ".");
    }
    // The controller explains any other number of matches.
    Set<Integer> incomplete = matches.size() == 1 ? survey.incomplete(matches.get(0)) : Set.of();
    if (incomplete.isEmpty()) {
      return;
    }
    String finding =
        "No running broker has all records of partitions %s of %s".formatted(incomplete, name);
    if (matches.get(0).tiered()) {
      printError(finding + ", so records that were never uploaded may be lost.");
    } else {
      confirmation.require(
          finding
              + ": a broker is down, or has erased the files to free its disk. These partitions"
              + " would wait for that broker, or come back without their records.",
          name);
    }
  }

  private void awaitLeaders(int timeoutMs) {
    for (Timer timer = Time.SYSTEM.timer(timeoutMs); timer.notExpired(); timer.sleep(POLL_MS)) {
      var partitions = Topics.partitions(Topics.existing(admin(), List.of(name)));
      if (!partitions.isEmpty() && partitions.values().stream().allMatch(Topics::hasLeader)) {
        return;
      }
    }
    throw new CommandFailure(
        "Not all of its partitions have a leader yet. See 'milena cluster health'.");
  }
}
