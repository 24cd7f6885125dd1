package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.Configs;
import milena.cli.client.Destructive;
import milena.cli.client.ResultTable;
import milena.cli.client.UsageError;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes the quotas of clients. */
@Command(
    name = "quotas",
    description = "Shows and changes the quotas of users, client ids and IP addresses.",
    synopsisSubcommandLabel = "(list | set | unset)",
    footer = {
      "",
      "Quotas, per broker:",
      "  producer_byte_rate, consumer_byte_rate  bytes per second",
      "  request_percentage                      percent of one thread's time",
      "  controller_mutation_rate                partitions created or deleted per second",
      "  connection_creation_rate                new connections per second, for an --ip",
      "",
      "Examples:",
      "  milena quotas set --user alice producer_byte_rate=1048576",
      "  milena quotas set --default-user --client importer request_percentage=50",
      "  milena quotas unset --user alice producer_byte_rate"
    },
    subcommands = {
      QuotasCommand.ListThem.class,
      QuotasCommand.SetThem.class,
      QuotasCommand.Unset.class
    })
public final class QuotasCommand extends ClusterCommandGroup {
  private static final List<String> TYPES =
      List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

  @Command(name = "list", description = "Lists all quotas.")
  static final class ListThem extends ClientCommand {
    @Override
    protected void run() {
      ResultTable rows = new ResultTable("user", "client", "ip", "quota", "value");
      await(admin().describeClientQuotas(ClientQuotaFilter.all()).entities()).entrySet().stream()
          .sorted(Comparator.comparing(quota -> names(quota.getKey()).toString()))
          .forEach(
              quota -> {
                List<String> names = names(quota.getKey());
                new TreeMap<>(quota.getValue())
                    .forEach(
                        (key, value) ->
                            rows.add(names.get(0), names.get(1), names.get(2), key, value));
              });
      show(rows);
    }

    private static List<String> names(ClientQuotaEntity entity) {
      List<String> names = new ArrayList<>();
      for (String type : TYPES) {
        String name = entity.entries().get(type);
        names.add(name == null && entity.entries().containsKey(type) ? "(default)" : name);
      }
      return names;
    }
  }

  /** The options that name whose quotas are changed. */
  static final class Entity {
    @Option(names = "--user", paramLabel = "NAME", description = "A user.")
    private String user;

    @Option(names = "--default-user", description = "The default quota for users.")
    private boolean defaultUser;

    @Option(names = "--client", paramLabel = "ID", description = "A client id.")
    private String client;

    @Option(names = "--default-client", description = "The default quota for client ids.")
    private boolean defaultClient;

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "An IP address.")
    private String ip;

    @Option(names = "--default-ip", description = "The default quota for IP addresses.")
    private boolean defaultIp;

    ClientQuotaEntity parse() {
      Map<String, String> names = new HashMap<>();
      add(names, ClientQuotaEntity.USER, user, defaultUser);
      add(names, ClientQuotaEntity.CLIENT_ID, client, defaultClient);
      add(names, ClientQuotaEntity.IP, ip, defaultIp);
      if (names.isEmpty()) {
        throw new UsageError(
            "Specify a user, client id or IP address, for example with --user NAME.");
      }
      return new ClientQuotaEntity(names);
    }

    private static void add(
        Map<String, String> names, String type, String name, boolean isDefault) {
      if (name != null && isDefault) {
        throw new UsageError("Give a name or the default, not both.");
      } else if (name != null || isDefault) {
        names.put(type, name);
      }
    }
  }

  /** Base of the subcommands that change quotas. */
  @Destructive
  abstract static class Changing extends ClientCommand {
    @Mixin Entity entity;

    void alter(List<ClientQuotaAlteration.Op> changes) {
      await(
          admin()
              .alterClientQuotas(List.of(new ClientQuotaAlteration(entity.parse(), changes)))
              .all());
    }
  }

  @Command(name = "set", description = "Sets quotas.")
  static final class SetThem extends Changing {
    @Parameters(
        arity = "1..*",
        paramLabel = "QUOTA=VALUE",
        description = "New values. A byte rate may have a unit, such as 5MB.")
    private Map<String, String> given = new LinkedHashMap<>();

    @Override
    protected void run() {
      Map<String, Double> quotas = new LinkedHashMap<>();
      Configs.withoutUnits(given).forEach((key, value) -> quotas.put(key, number(key, value)));
      List<ClientQuotaAlteration.Op> changes = new ArrayList<>();
      quotas.forEach((key, value) -> changes.add(new ClientQuotaAlteration.Op(key, value)));
      alter(changes);
      tell("Set " + String.join(", ", quotas.keySet()) + ".", Map.of("set", quotas));
    }

    private static double number(String key, String value) {
      try {
        return new BigDecimal(value.strip()).doubleValue();
      } catch (NumberFormatException e) {
        throw new UsageError(key + " can't be '" + value + "'.");
      }
    }
  }

  @Command(name = "unset", description = "Removes quotas.")
  static final class Unset extends Changing {
    @Parameters(arity = "1..*", paramLabel = "QUOTA", description = "Names of quotas.")
    private List<String> quotas;

    @Override
    protected void run() {
      Map<String, Double> before =
          await(admin().describeClientQuotas(ClientQuotaFilter.all()).entities())
              .getOrDefault(entity.parse(), Map.of());
      alter(quotas.stream().map(key -> new ClientQuotaAlteration.Op(key, null)).toList());
      List<String> unset = quotas.stream().filter(before::containsKey).toList();
      tell(
          unset.isEmpty()
              ? "There was no such quota; 'milena quotas list' shows all."
              : "Unset " + String.join(", ", unset) + ".",
          Map.of("unset", unset));
    }
  }
}
