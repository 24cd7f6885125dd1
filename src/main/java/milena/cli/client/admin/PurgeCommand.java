package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.DirectBrokerClient;
import milena.common.TaggedField;
import milena.kafka.api.admin.cluster.DeletedTopicStatus;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the grace period of a deleted topic, and waits until the brokers have dropped its files. */
@Command(
    name = "purge",
    description = "Erases the files that brokers keep of a deleted topic. It can't be undone.")
@Destructive
final class PurgeCommand extends ClientCommand {
  private static final long POLL_MS = 200;

  @Parameters(paramLabel = "TOPIC", description = "The deleted topic's name.")
  private String name;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "The topic id, if several deleted topics have this name.")
  private String id = "";

  @Mixin private Confirmation confirmation;

  @Override
  protected void run() throws IOException {
    Collection<Node> brokers = await(admin().describeCluster().nodes());
    try (DirectBrokerClient client = new DirectBrokerClient(cluster.properties())) {
      DeletedTopicSurvey survey = DeletedTopicSurvey.require(client, brokers);
      List<DeletedTopicStatus> topics = survey.matching(name, id);
      if (topics.isEmpty()) {
        throw new CommandFailure("No deleted topic named '" + name + "' is in its grace period.");
      }
      if (topics.size() > 1) {
        throw new CommandFailure(
            "Several deleted topics have this name. Choose one of 'milena topics list --deleted' with --id.");
      }
      DeletedTopicStatus topic = topics.get(0);
      confirmation.askAtTerminal("This erases the files of the deleted topic " + name + ".", name);
      purge(client, brokers.iterator().next(), Uuid.fromString(topic.id()));
      Timer timer = Time.SYSTEM.timer(client.timeoutMs());
      while (DeletedTopicSurvey.require(client, brokers).hasFiles(topic)) {
        if (timer.isExpired()) {
          throw new CommandFailure(
              "The grace period has ended, but a broker still has files. See 'milena cluster health'.");
        }
        timer.sleep(POLL_MS);
      }
      List<String> leftovers = survey.leftovers(topic);
      if (!leftovers.isEmpty()) {
        throw new CommandFailure(
            "The brokers have erased the replicas of %s, but these files may still have its records: %s. A broker keeps such files after a fault. Delete them when you no longer need them."
                .formatted(name, String.join(", ", leftovers)));
      }
      String remote =
          topic.tiered()
              ? " Segments in milena.tier.store stay for milena.tier.deleted.topics.ms."
              : "";
      tell("Purged " + name + " on all running brokers." + remote, Map.of("purged", List.of(name)));
    }
  }

  private void purge(DirectBrokerClient client, Node broker, Uuid topicId) {
    DeleteTopicsRequestData request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(client.timeoutMs())
            .setTopics(List.of(new DeleteTopicState().setName(name)));
    var builder =
        new DeleteTopicsRequest.Builder(
            TaggedField.PURGE.putLongs(
                request, topicId.getMostSignificantBits(), topicId.getLeastSignificantBits()));
    var response =
        (DeleteTopicsResponseData) client.ask(broker, builder, client.timeoutMs()).data();
    for (var result : response.responses()) {
      if (result.errorCode() != Errors.NONE.code()) {
        throw Errors.forCode(result.errorCode()).exception(result.errorMessage());
      }
    }
  }
}
