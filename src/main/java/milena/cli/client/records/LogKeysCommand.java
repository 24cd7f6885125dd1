package milena.cli.client.records;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.cli.client.CommandFailure;
import milena.cli.client.OutputCommand;
import milena.common.StartFailure;
import milena.common.TopicIdPartition;
import milena.common.config.TierStore;
import milena.encryption.cli.KeyOptions;
import milena.log.disk.LogFiles;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStores;
import milena.tiering.store.StoreException;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows which keys the records in segment files and remote storage need. */
@Command(
    name = "keys",
    description = {
      "Counts each topic's records by encryption key, including unencrypted ones. It needs"
          + " no key;",
      "with a key file, it shows the keys' names. With --config, it also reads the node's remote",
      "storage if a partition is tiered. Exit code 1 if the result is incomplete."
    })
final class LogKeysCommand extends OutputCommand {
  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = {
        "Segment files (.log), directories that contain them, or remote storage: its directory",
        "or s3://BUCKET/PREFIX."
      })
  private List<String> places;

  @Mixin private KeyOptions keyOptions;

  private final KeyUse use = new KeyUse();
  private final RemoteKeyUse remote = new RemoteKeyUse(use);

  @Override
  protected void run() throws IOException {
    List<Path> segments = new ArrayList<>();
    for (String place : places) {
      if (place.startsWith("s3://")) {
        read(keyOptions.store(Optional.of(place)).orElseThrow());
      } else {
        segments.addAll(LogCommand.segmentsIn(Path.of(place)));
        remote.read(Path.of(place));
      }
    }
    if (segments.isEmpty() && remote.seen().isEmpty()) {
      throw new CommandFailure("No segment files (.log) or remote segments in " + places + ".");
    }
    for (Path segment : segments) {
      read(segment);
    }
    List<String> gaps = gaps(segments);
    show(use.rows(keyOptions.keys(this::printError)));
    gaps.forEach(this::printError);
    exitWithProblemIf(!gaps.isEmpty());
  }

  private void read(Path segment) throws IOException {
    String topic = LogCommand.partitionOf(segment).topic();
    try {
      SegmentCheck.read(segment, false, batch -> use.add(topic, KeyUse.DISK, batch))
          .problems()
          .forEach(problem -> err().println(segment + ": " + problem));
    } catch (NoSuchFileException e) {
      // Compaction may have moved its records to a segment that was read already.
      throw new CommandFailure("A running node has removed " + segment + ": repeat the command.");
    }
  }

  private void read(TierStore store) throws IOException {
    try (ObjectStore objects = ObjectStores.open(store)) {
      remote.read(objects);
    } catch (StoreException e) {
      throw new CommandFailure(
          "Remote storage %s can't be read: %s.".formatted(store, e.getMessage()));
    } catch (StartFailure e) {
      throw new CommandFailure(e.getMessage());
    }
  }

  /** Reads the node's remote storage if the segments call for it, and says what remains unread. */
  private List<String> gaps(List<Path> segments) throws IOException {
    if (!unread(segments).isEmpty()) {
      Optional<TierStore> store = keyOptions.store(Optional.empty());
      if (store.isPresent() && !(store.get() instanceof TierStore.Plugins)) {
        read(store.get());
      }
    }
    List<String> gaps = new ArrayList<>(remote.failures());
    for (Path directory : unread(segments)) {
      gaps.add(
          ("The result is incomplete: %s is tiered, and its older records in remote storage"
                  + " may need other keys. Add the remote storage directory or s3:// URL as a PATH,"
                  + " or run 'milena keys status'.")
              .formatted(directory.getFileName()));
    }
    return gaps;
  }

  /** The directories of tiered partitions whose remote segments have not been read. */
  private List<Path> unread(List<Path> segments) throws IOException {
    List<Path> unread = new ArrayList<>();
    for (Path directory :
        segments.stream().map(each -> each.toAbsolutePath().getParent()).distinct().toList()) {
      if (Files.exists(directory.resolve(LogFiles.TIER_MARK))) {
        Uuid topicId = LogFiles.readTopicId(directory);
        int index = LogCommand.partitionOf(directory.resolve(LogFiles.TIER_MARK)).partition();
        if (topicId == null || !remote.seen().contains(new TopicIdPartition(topicId, index))) {
          unread.add(directory);
        }
      }
    }
    return unread;
  }
}
