package milena.mirror.cli;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.Results;
import milena.metadata.MirrorOptions;
import milena.mirror.api.MirrorChange;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets topics aside, and copies them again from the start. */
@Command(
    name = "recopy",
    description =
        "Replaces topics with new mirrors, which start empty. The old records stay in a deleted topic until 'milena topics purge'. A mirror keeps the offsets that groups have committed here.")
@Destructive
final class RecopyCommand extends MirrorSubcommand {
  @Parameters(paramLabel = "SOURCE", description = "The source's name.")
  private String source;

  @Option(
      names = "--topics",
      required = true,
      paramLabel = "REGEX",
      description = "The topics to copy again.")
  private String topics;

  @Mixin private Confirmation confirmation;

  @Override
  void execute() {
    List<String> shareStarts = shareStarts(MirrorOptions.topicFilter(pattern("--topics", topics)));
    String shareWarning =
        shareStarts.isEmpty()
            ? ""
            : " Share groups go back to their start offsets at the source, or to share.auto.offset.reset. They are now at: %s."
                .formatted(String.join(", ", shareStarts));
    confirmation.require(
        "These topics become read-only, and have only the source's records. %s%s"
            .formatted(String.join(" ", recopy(false)), shareWarning),
        source);
    List<String> remarks = recopy(true);
    tell(
        "Copying again from the source '%s'.%s".formatted(source, shareWarning),
        Map.of("source", source, "remarks", remarks, "share_start_offsets", shareStarts));
    if (!json) {
      remarks.forEach(this::say);
    }
  }

  private List<String> recopy(boolean isConfirmed) {
    return change(new MirrorChange(MirrorChange.Action.RECOPY, source, topics, null, isConfirmed));
  }

  /** The state of a share group belongs to a topic id, so it can't be kept. */
  private List<String> shareStarts(Predicate<String> isSelected) {
    Map<String, ListShareGroupOffsetsSpec> groups =
        Results.await(admin().listGroups(ListGroupsOptions.forShareGroups()).all()).stream()
            .collect(
                Collectors.toMap(GroupListing::groupId, any -> new ListShareGroupOffsetsSpec()));
    if (groups.isEmpty()) {
      return List.of();
    }
    return Results.await(admin().listShareGroupOffsets(groups).all()).entrySet().stream()
        .flatMap(
            group ->
                group.getValue().entrySet().stream()
                    .filter(
                        each -> each.getValue() != null && isSelected.test(each.getKey().topic()))
                    .map(
                        each ->
                            "%s at %d of %s"
                                .formatted(
                                    group.getKey(), each.getValue().startOffset(), each.getKey())))
        .sorted()
        .toList();
  }
}
