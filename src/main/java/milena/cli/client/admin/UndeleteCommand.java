package milena.cli.client.admin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.cli.client.ClientCommand;
import milena.metadata.decision.DeletedTopic;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a deleted tiered topic with a CreateTopics request. */
@Command(
    name = "undelete",
    description = {
      "Restores a deleted tiered topic with its id, its settings and the records that are in",
      "remote storage. This works for milena.tier.deleted.topics.ms (one day) after the deletion."
    })
final class UndeleteCommand extends ClientCommand {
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

  @Override
  protected void run() {
    configs.put(DeletedTopic.UNDELETE, id);
    NewTopic topic = new NewTopic(name, Optional.empty(), Optional.empty()).configs(configs);
    reportEach("Undeleted", "undeleted", admin().createTopics(List.of(topic)).values(), Set.of());
  }
}
