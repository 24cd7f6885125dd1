package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.Destructive;
import milena.cli.client.ResultTable;
import milena.cli.client.UsageError;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, adds and deletes ACLs. */
@Command(
    name = "acls",
    description = "Lists, adds and deletes ACLs.",
    synopsisSubcommandLabel = "(list | allow | deny | delete)",
    footer = {
      "",
      "Examples:",
      "  milena acls allow alice read --topic orders --group billing",
      "  milena acls allow alice write create --topic 'orders-*'   (all names with this prefix)",
      "  milena acls deny eve all --topic '*' --host 10.0.0.7",
      "  milena acls allow '*' read --topic prices --host 10.1.0.0/16",
      "  milena acls list --topic orders                          (all ACLs that apply to it)",
      "  milena acls delete --user alice"
    },
    subcommands = {
      AclsCommand.ListThem.class,
      AclsCommand.Allow.class,
      AclsCommand.Deny.class,
      AclsCommand.Delete.class
    })
public final class AclsCommand extends ClusterCommandGroup {
  private static final Comparator<AclBinding> BY_RESOURCE =
      Comparator.comparing((AclBinding rule) -> rule.pattern().resourceType())
          .thenComparing(rule -> rule.pattern().name())
          .thenComparing(rule -> rule.pattern().patternType())
          .thenComparing(rule -> rule.entry().principal())
          .thenComparing(rule -> rule.entry().operation())
          .thenComparing(rule -> rule.entry().host());

  private static String text(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** {@code User:alice} for alice; other types of principals are given with their type. */
  private static String principal(String user) {
    return user.contains(":") ? user : "User:" + user;
  }

  private static ResultTable table(Collection<AclBinding> rules) {
    ResultTable rows =
        new ResultTable("resource", "name", "rule", "principal", "operation", "host");
    rules.stream()
        .sorted(BY_RESOURCE)
        .forEach(
            rule ->
                rows.add(
                    text(rule.pattern().resourceType()),
                    rule.pattern().name()
                        + (rule.pattern().patternType() == PatternType.PREFIXED ? "*" : ""),
                    text(rule.entry().permissionType()),
                    rule.entry().principal(),
                    text(rule.entry().operation()),
                    rule.entry().host()));
    return rows;
  }

  /** Base of the subcommands that select rules. */
  abstract static class OfSome extends ClientCommand {
    @Mixin AclResources resources;

    @Option(names = "--user", paramLabel = "NAME", description = "Only this user's ACLs.")
    private String user;

    @Option(
        names = "--host",
        paramLabel = "ADDRESS",
        description = "Only ACLs with exactly this address or range.")
    private String host;

    /** One filter for each resource, or one for all. */
    List<AclBindingFilter> filters(PatternType patterns) {
      AccessControlEntryFilter entries =
          new AccessControlEntryFilter(
              user == null ? null : principal(user), host, AclOperation.ANY, AclPermissionType.ANY);
      List<AclBindingFilter> filters = new ArrayList<>();
      for (ResourcePattern pattern : resources.patterns()) {
        // A name with a star stands for a pattern, any other for a resource.
        PatternType type =
            pattern.patternType() == PatternType.PREFIXED ? PatternType.PREFIXED : patterns;
        filters.add(
            new AclBindingFilter(
                new ResourcePatternFilter(pattern.resourceType(), pattern.name(), type), entries));
      }
      return filters.isEmpty()
          ? List.of(new AclBindingFilter(ResourcePatternFilter.ANY, entries))
          : filters;
    }

    boolean isForAll() {
      return user == null && host == null && resources.patterns().isEmpty();
    }
  }

  @Command(name = "list", description = "Lists all ACLs, or the ACLs that apply to a resource.")
  static final class ListThem extends OfSome {
    @Override
    protected void run() {
      List<AclBinding> rules = new ArrayList<>();
      for (AclBindingFilter filter : filters(PatternType.MATCH)) {
        rules.addAll(await(admin().describeAcls(filter).values()));
      }
      show(table(rules.stream().distinct().toList()));
    }
  }

  /** Base of the subcommands that add rules. */
  abstract static class Adding extends ClientCommand {
    private final AclPermissionType permission;

    @Parameters(
        index = "0",
        paramLabel = "USER",
        description = "A user name, or '*' for all users.")
    private String user;

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "OPERATION",
        description = "all, read, write, create, delete, alter, describe, describe-configs ...")
    private List<String> operations;

    @Mixin private AclResources resources;

    @Option(
        names = "--host",
        paramLabel = "ADDRESS",
        defaultValue = "*",
        description = "Only requests from this IP address, or from a range such as 10.1.0.0/16.")
    private String host;

    Adding(AclPermissionType permission) {
      this.permission = permission;
    }

    @Override
    protected void run() {
      if (resources.patterns().isEmpty()) {
        throw new UsageError("Specify the ACL's resource, for example with --topic NAME.");
      }
      List<AclBinding> rules = new ArrayList<>();
      for (ResourcePattern pattern : resources.patterns()) {
        for (String operation : operations) {
          rules.add(
              new AclBinding(
                  pattern,
                  new AccessControlEntry(principal(user), host, operation(operation), permission)));
        }
      }
      await(admin().createAcls(rules).all());
      show(table(rules));
    }

    private static AclOperation operation(String name) {
      AclOperation operation = AclOperation.fromString(name.replace('-', '_'));
      if (operation == AclOperation.UNKNOWN || operation == AclOperation.ANY) {
        throw new UsageError("There is no operation '%s'.".formatted(name));
      }
      return operation;
    }
  }

  @Command(name = "allow", description = "Allows a user to perform operations on resources.")
  static final class Allow extends Adding {
    Allow() {
      super(AclPermissionType.ALLOW);
    }
  }

  @Command(
      name = "deny",
      description = "Denies a user operations on resources. Deny takes precedence over allow.")
  @Destructive
  static final class Deny extends Adding {
    Deny() {
      super(AclPermissionType.DENY);
    }
  }

  @Command(
      name = "delete",
      description = "Deletes the ACLs of a user, of resources, or of a user on resources.")
  @Destructive
  static final class Delete extends OfSome {
    @Override
    protected void run() {
      if (isForAll()) {
        throw new UsageError("Specify which ACLs to delete, with --user NAME or --topic NAME.");
      }
      Collection<AclBinding> deleted =
          await(admin().deleteAcls(filters(PatternType.LITERAL)).all());
      if (deleted.isEmpty()) {
        tell("There are no matching ACLs.", Map.of("deleted", List.of()));
      } else {
        show(table(deleted));
      }
    }
  }
}
