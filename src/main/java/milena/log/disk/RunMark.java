package milena.log.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Records which incarnations of a broker last used a log directory, so that the controller can
 * detect a restored snapshot however the broker stopped. The file has a line with the broker epoch,
 * then a line for each incarnation.
 *
 * @param brokerEpoch the last one that was registered; -1 if it is unknown
 * @param incarnations those that have started since, and may have been registered too
 */
public record RunMark(long brokerEpoch, List<Uuid> incarnations) {
  /** Older than every registered run: for a copy that may lack records of the run that it names. */
  public static final RunMark OUTDATED = new RunMark(0, List.of());

  /** The epoch of a new directory: older than every registered run, but not unknown. */
  public static final long FIRST_EPOCH = 1;

  private static final String FILE = "milena.runs";
  private static final int INCARNATIONS_MAX = 32;

  public RunMark {
    incarnations = List.copyOf(incarnations);
  }

  /** A missing or invalid file gives a mark that says nothing. */
  public static RunMark read(Path directory) throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(directory.resolve(FILE));
      List<String> lines = List.of(new String(bytes, StandardCharsets.UTF_8).split("\n", -1));
      return new RunMark(
          Long.parseLong(lines.get(0)),
          lines.stream().skip(1).filter(line -> !line.isEmpty()).map(Uuid::fromString).toList());
    } catch (NoSuchFileException | IllegalArgumentException unknown) {
      return new RunMark(-1, List.of());
    }
  }

  /** Keeps the oldest incarnation: in a series of failed starts, it is the one that registered. */
  public RunMark plus(Uuid incarnation) {
    List<Uuid> all = new ArrayList<>(incarnations);
    all.add(incarnation);
    if (all.size() > INCARNATIONS_MAX) {
      all.remove(1);
    }
    return new RunMark(brokerEpoch, all);
  }

  public void write(Path directory) throws IOException {
    StringBuilder text = new StringBuilder().append(brokerEpoch).append('\n');
    incarnations.forEach(incarnation -> text.append(incarnation).append('\n'));
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    // If a power loss dropped a further incarnation, the directory would look like an older
    // snapshot.
    boolean isRestart = incarnations.size() > 1;
    DurableFiles.replace(directory.resolve(FILE), bytes, isRestart);
  }
}
