package milena.mirror.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.cli.client.Confirmation;
import milena.cli.client.Results;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.runtime.offsets.GroupProgress;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Waits until a consumer group can move to this cluster. */
@Command(
    name = "wait",
    description =
        "Waits until a group has no members at the source, and its last commits and configs are copied. After"
            + " --timeout (here 60 s by default), it exits with 1. --yes accepts the differences that waiting does not end.")
final class MirrorWaitCommand extends MirrorSubcommand {
  @Parameters(paramLabel = "SOURCE", description = "The source's name.")
  private String source;

  @Option(
      names = "--group",
      required = true,
      paramLabel = "GROUP",
      description = "The group to move.")
  private String group;

  @Mixin private Confirmation confirmation;

  private GroupProgress progress;

  @Override
  void execute() throws InterruptedException {
    List<Difference> differences =
        await(this::compare, confirmation.isGiven(), () -> "The group cannot move yet: %s");
    if (!progress.configs().isEmpty()) {
      copyConfigs();
    }

    String message =
        progress.hasOffsets()
            ? "The last commits of the group %s are copied. Start its consumers in this cluster."
            : "The group %s has no members and no offsets of mirrored topics at the source. Check its name: without offsets here, it would start at auto.offset.reset.";
    tell(
        message.formatted(group)
            + (progress.configs().isEmpty() ? "" : " Its configs are set here."),
        Map.of(
            "source",
            source,
            "group",
            group,
            "has_offsets",
            progress.hasOffsets(),
            "differences",
            differences));
    list(differences);
  }

  /** A config that the group has here stays as it is. */
  private void copyConfigs() {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    Config own = Results.await(admin().describeConfigs(List.of(resource)).all()).get(resource);
    List<AlterConfigOp> changes = new ArrayList<>();
    progress
        .configs()
        .forEach(
            (key, value) -> {
              if (own.get(key) == null) {
                printError(
                    "The group's config %s=%s is not copied: this cluster doesn't know it."
                        .formatted(key, value));
              } else if (own.get(key).source() != ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG) {
                changes.add(
                    new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
              }
            });
    if (!changes.isEmpty()) {
      Results.await(admin().incrementalAlterConfigs(Map.of(resource, changes)).all());
    }
  }

  private List<Difference> compare() {
    progress = query(MirrorQuery.of(MirrorQuery.Type.GROUP, source, group), GroupProgress.class);
    return progress.differences();
  }
}
