package milena.schemas.cli;

import static milena.schemas.cli.RegistryClient.definitionOf;
import static milena.schemas.cli.RegistryClient.path;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import milena.cli.client.ClientOptions;
import milena.cli.client.CommandFailure;
import milena.cli.client.CommandGroup;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.Json;
import milena.cli.client.Numbers;
import milena.cli.client.ResultTable;
import milena.cli.client.UsageError;
import milena.common.Amounts;
import milena.common.ClientText;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.view.SchemaDiff;
import milena.schemas.core.view.SchemaLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Administers the subjects of a schema registry. */
@Command(
    name = "schemas",
    description = {
      "Lists, registers, checks, deletes and copies the schemas of any schema registry.",
      "Without --registry, --client-config or $MILENA_REGISTRY, it uses "
          + RegistryOption.DEFAULT_URL
          + "."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "(list | show | register | check | delete | config | copy)",
    footer = {
      "",
      "Examples:",
      "  milena schemas check orders-value order.avsc",
      "  milena schemas register orders-value order.avsc",
      "  milena schemas show orders-value --diff",
      "  milena schemas config orders-value --compatibility full",
      "  milena schemas copy --from http://old-registry:8081"
    },
    subcommands = {
      SchemasCommand.ListThem.class,
      SchemasCommand.Show.class,
      SchemasCommand.Register.class,
      SchemasCommand.Check.class,
      SchemasCommand.Delete.class,
      SchemasCommand.Configure.class,
      SchemasCommand.Copy.class
    })
public final class SchemasCommand extends CommandGroup {
  @Mixin RegistryOption address;
  @Mixin ClientOptions client;

  private static CommandFailure noSubject(String subject) {
    return new CommandFailure("Subject '" + subject + "' not found.");
  }

  @Command(
      name = "list",
      description =
          "Lists the subjects with their latest versions, or all versions of one subject.")
  static final class ListThem extends RegistryCommand {
    @Parameters(
        paramLabel = "SUBJECT",
        arity = "0..1",
        description = "List this subject's versions.")
    private String subject;

    @Option(names = "--deleted", description = "Include soft-deleted versions.")
    private boolean withDeleted;

    @Override
    void run(RegistryClient registry) {
      ResultTable rows = new ResultTable("subject", "version", "id", "type", "state");
      for (String name : subject == null ? registry.subjects(withDeleted) : List.of(subject)) {
        List<Integer> live = registry.versions(name, false);
        List<Integer> all = withDeleted ? registry.versions(name, true) : live;
        int first = subject == null ? Math.max(0, all.size() - 1) : 0;
        for (int number : all.subList(first, all.size())) {
          JsonNode version = registry.version(name, number);
          rows.add(
              name,
              number,
              version.path("id").asInt(),
              definitionOf(version).type(),
              live.contains(number) ? "live" : "deleted");
        }
      }
      if (subject != null && rows.isEmpty()) {
        throw noSubject(subject);
      }
      show(rows, "There are no subjects.");
    }
  }

  @Command(name = "show", description = "Prints a schema, or how it differs from another version.")
  static final class Show extends RegistryCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.")
    private String subject;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VERSION",
        description = "A number (default latest).")
    private String version = "latest";

    @Option(
        names = "--diff",
        arity = "0..1",
        paramLabel = "VERSION",
        fallbackValue = "0",
        description = "Mark the changes since this version (default: the previous one).")
    private Integer base;

    @Override
    void run(RegistryClient registry) {
      boolean withDeleted = !version.equals("latest");
      JsonNode shown =
          registry.get(path("/subjects/%s/versions/%s?deleted=%s", subject, version, withDeleted));
      if (base != null) {
        showDiff(registry, shown);
      } else if (json) {
        showJson(shown);
      } else {
        SchemaLayout.lines(definitionOf(shown).text()).forEach(this::say);
      }
    }

    private void showDiff(RegistryClient registry, JsonNode shown) {
      int to = shown.path("version").asInt();
      int from = base == 0 ? previous(registry, to) : base;
      List<String> lines =
          SchemaDiff.between(definitionOf(registry.version(subject, from)), definitionOf(shown));
      tell(
          "Changes in %s from version %d to %d:".formatted(subject, from, to),
          Map.of("subject", subject, "from", from, "to", to, "lines", lines));
      if (!json) {
        lines.forEach(this::say);
      }
    }

    private int previous(RegistryClient registry, int number) {
      return registry.versions(subject, false).stream()
          .filter(each -> each < number)
          .max(Integer::compare)
          .orElseThrow(
              () -> new CommandFailure(subject + " has no version before " + number + "."));
    }
  }

  @Command(name = "register", description = "Registers a schema as the next version of a subject.")
  static final class Register extends RegistryCommand {
    @Mixin private SchemaFile file;

    @Override
    void run(RegistryClient registry) {
      JsonNode request = file.toRequest();
      JsonNode registered =
          file.post(
              registry,
              path("/subjects/%s/versions?normalize=%s", file.subject, file.normalize),
              request);
      if (!registered.has("version")) {
        // Other registries may return only the id.
        registered =
            registry.post(path("/subjects/%s?normalize=%s", file.subject, file.normalize), request);
      }
      tell(
          "Registered as version %s of %s, with id %s."
              .formatted(registered.path("version"), file.subject, registered.path("id")),
          registered);
      new RestLookup(registry)
          .warnings(request, file.subject)
          .forEach(warning -> err().println("Warning: " + ClientText.escaped(warning)));
    }
  }

  @Command(
      name = "check",
      description = {
        "Tests whether a schema is compatible with a subject, without registering it.",
        "Prints the reasons and exits with 1 if it is not."
      })
  static final class Check extends RegistryCommand {
    @Mixin private SchemaFile file;

    @Override
    void run(RegistryClient registry) {
      JsonNode request = file.toRequest();
      JsonNode result =
          file.post(
              registry,
              path(
                  "/compatibility/subjects/%s/versions?verbose=true&normalize=%s",
                  file.subject, file.normalize),
              request);
      boolean isCompatible = result.path("is_compatible").asBoolean();
      List<String> reasons = result.path("messages").valueStream().map(JsonNode::asText).toList();
      List<String> warnings = warnings(new RestLookup(registry), request);
      tell(
          (isCompatible
                  ? "The schema is compatible with %s."
                  : "The schema is incompatible with %s:")
              .formatted(file.subject),
          Map.of("is_compatible", isCompatible, "messages", reasons, "warnings", warnings));
      if (!json) {
        reasons.forEach(reason -> say("  " + reason));
        warnings.forEach(warning -> say("Warning: " + warning));
      }
      exitWithProblemIf(!isCompatible);
    }

    private List<String> warnings(RestLookup schemas, JsonNode request) {
      try {
        ParsedSchema schema = schemas.parse(request, file.subject);
        List<String> warnings = new ArrayList<>(schemas.warnings(request, file.subject));
        schemas
            .latest(file.subject)
            .ifPresent(latest -> warnings.addAll(schema.warningsSince(latest.schema())));
        return warnings;
      } catch (InvalidSchema e) {
        return List.of(e.getMessage());
      }
    }
  }

  @Command(
      name = "delete",
      description = {
        "Soft-deletes a subject or one version.",
        "Records can still be decoded with a soft-deleted schema."
      })
  @Destructive
  static final class Delete extends RegistryCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.")
    private String subject;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VERSION",
        description = "A number (default: all versions).")
    private Integer version;

    @Option(
        names = "--permanent",
        description = "Delete permanently, even if records still need the schemas.")
    private boolean isPermanent;

    @Mixin private Confirmation confirmation;

    @Override
    void run(RegistryClient registry) {
      String target = path("/subjects/%s", subject);
      String name = subject;
      if (version != null) {
        Numbers.requirePositive(version, "VERSION");
        target += "/versions/" + version;
        name = "version " + version + " of " + subject;
      }
      if (isPermanent) {
        confirmation.askAtTerminal(
            "Records that were written with " + name + " may become unreadable.", subject);
        // The API deletes permanently only what is already soft-deleted.
        if (registry.versions(subject, false).stream()
            .anyMatch(live -> version == null || live.equals(version))) {
          registry.delete(target);
        }
      }
      JsonNode deleted = registry.delete(target + "?permanent=" + isPermanent);
      tell(
          (isPermanent ? "Permanently deleted " : "Soft-deleted ") + name + ".",
          Map.of("subject", subject, "deleted", deleted.isArray() ? deleted : List.of(deleted)));
    }
  }

  @Command(
      name = "config",
      description = "Shows or changes the compatibility level, mode and other settings.")
  static final class Configure extends RegistryCommand {
    @Parameters(
        paramLabel = "SUBJECT",
        arity = "0..1",
        description = "The subject (default: the global settings).")
    private String subject;

    @Option(
        names = "--compatibility",
        paramLabel = "LEVEL",
        description = "backward, forward or full, each also with _transitive; or none.")
    private String level;

    @Option(
        names = "--mode",
        paramLabel = "MODE",
        description = "readwrite, readonly, readonly_override or import.")
    private String mode;

    @Option(
        names = "--set",
        paramLabel = "NAME=VALUE",
        description = "Another setting, such as compatibilityPolicy=LENIENT. Repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--reset", description = "Remove all settings except the mode.")
    private boolean reset;

    @Override
    void run(RegistryClient registry) {
      ObjectNode changes = changes();
      if (Stream.of(!changes.isEmpty(), mode != null, reset).filter(given -> given).count() > 1) {
        throw new UsageError("Use --mode and --reset without other changes.");
      }
      String scope = subject == null ? "" : path("/%s", subject);
      if (reset) {
        registry.delete("/config" + scope);
      } else if (mode != null) {
        registry.put("/mode" + scope, Json.object().put("mode", mode.toUpperCase(Locale.ROOT)));
      } else if (!changes.isEmpty()) {
        registry.put("/config" + scope, changes);
      }
      ResultTable rows = new ResultTable("name", "value");
      for (String resource : List.of("/config", "/mode")) {
        registry
            .find(resource + scope + "?defaultToGlobal=true")
            .orElse(Json.object())
            .forEachEntry(
                (name, value) -> rows.add(name, value.isTextual() ? value.asText() : value));
      }
      show(rows);
    }

    private ObjectNode changes() {
      ObjectNode changes = Json.object();
      if (level != null) {
        changes.put("compatibility", level.toUpperCase(Locale.ROOT));
      }
      settings.forEach(
          (name, value) -> {
            // A registry would silently ignore a misspelt name.
            switch (name) {
              case "compatibility", "compatibilityPolicy", "compatibilityGroup", "alias" ->
                  changes.put(name, value);
              case "normalize", "validateFields", "validateNewSchemas" ->
                  changes.put(name, flag(name, value));
              case "defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet" ->
                  changes.set(name, Json.read(value.getBytes(StandardCharsets.UTF_8), name));
              default ->
                  throw new UsageError(
                      "There is no setting '"
                          + name
                          + "'. Use compatibilityPolicy, compatibilityGroup, alias, normalize, validateFields, validateNewSchemas, defaultMetadata, overrideMetadata, defaultRuleSet or overrideRuleSet.");
            }
          });
      return changes;
    }

    private static boolean flag(String name, String value) {
      if (!value.matches("true|false")) {
        throw new UsageError(name + " must be true or false.");
      }
      return Boolean.parseBoolean(value);
    }
  }

  @Command(
      name = "copy",
      description = {
        "Copies all subjects of another registry, with their ids, versions and settings.",
        "It never replaces a version. Run it again to resume, or to copy newer versions."
      })
  static final class Copy extends RegistryCommand {
    @Option(
        names = "--from",
        required = true,
        paramLabel = "URL",
        description = "The source registry.")
    private String from;

    @Option(
        names = "--from-config",
        paramLabel = "FILE",
        description = "Like --client-config, for the source.")
    private Path fromConfig;

    @Override
    void run(RegistryClient registry) {
      RegistryClient source = connect(from, ClientOptions.read(fromConfig));
      List<String> subjects = source.subjects(true);
      RegistryCopy copy = new RegistryCopy(source, registry);
      int copied = copy.copy(subjects);
      List<String> onlyHere = copy.onlyInTarget(subjects);
      if (subjects.isEmpty()) {
        printError("The source shows no subjects. If it has some, check the user's permissions.");
      }
      if (!onlyHere.isEmpty()) {
        printError(
            "Only this registry has %s. If the source has deleted them, do so here too."
                .formatted(Amounts.firstOf(onlyHere)));
      }
      tell(
          "Subjects: %d. Versions copied: %d.".formatted(subjects.size(), copied),
          Map.of(
              "subjects",
              subjects,
              "copied_versions",
              copied,
              "skipped",
              List.of(),
              "only_in_target",
              onlyHere));
    }
  }
}
