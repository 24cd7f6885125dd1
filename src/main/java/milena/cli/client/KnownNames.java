package milena.cli.client;

import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;

/** Looks up names for the shell's completion. A cluster that fails or is slow has none. */
public final class KnownNames {
  private static final String TIMEOUT_MS = "3000";

  private KnownNames() {}

  public static List<String> profiles() {
    return new Profiles(System.getenv()).names();
  }

  /**
   * @param options the connection options that have been typed
   */
  public static Collection<String> topics(List<String> options) {
    return ask(options, admin -> Results.await(admin.listTopics().names()));
  }

  public static Collection<String> groups(List<String> options) {
    return ask(
        options,
        admin ->
            Results.await(admin.listGroups().valid()).stream().map(GroupListing::groupId).toList());
  }

  private static Collection<String> ask(
      List<String> options, Function<Admin, Collection<String>> request) {
    ClientCommand.silenceClients();
    try {
      Properties settings =
          CommandLine.populateCommand(new ClusterOptions(), options.toArray(String[]::new))
              .properties();
      settings.put("request.timeout.ms", TIMEOUT_MS);
      settings.put("default.api.timeout.ms", TIMEOUT_MS);
      try (Admin admin = Admin.create(settings)) {
        return request.apply(admin);
      }
    } catch (KafkaException | CommandFailure | CommandLine.ParameterException e) {
      return List.of();
    }
  }
}
