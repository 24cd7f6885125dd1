package milena.log.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * Records which incarnations of a broker last used a log directory, so that the controller can
 * detect a restored snapshot however the broker stopped. The file has a line with the broker epoch,
 * then a line for each incarnation. A promise follows after an empty line.
 *
 * @param brokerEpoch the last one that was registered; -1 if it is unknown
 * @param incarnations those that have started since, and may have been registered too
 */
public record RunMark(long brokerEpoch, List<Uuid> incarnations, Promise promise) {
  /**
   * Names the topics whose replicas in this directory have fsynced all that the last run has
   * acknowledged.
   *
   * @param fingerprint a checksum of the {@link CopyDetector}'s
   * @param journalBytes the journal has at least this size
   */
  public record Promise(long fingerprint, long journalBytes, Set<Uuid> topics) {
    public static final Promise NONE = new Promise(0, 0, Set.of());

    public static Promise of(Path directory, long journalBytes, Set<Uuid> topics)
        throws IOException {
      return topics.isEmpty()
          ? NONE
          : new Promise(fingerprintOf(directory, false), journalBytes, topics);
    }

    /**
     * Whether the directory has the very files that the promise was made for. Release 0.6 included
     * the ctime, which a change of the owner or label alters too.
     */
    public boolean isAbout(Path directory) throws IOException {
      return fingerprint == fingerprintOf(directory, false)
          || fingerprint == fingerprintOf(directory, true);
    }

    /** Unlike the boot mark, {@code meta.properties} is fsynced. */
    private static long fingerprintOf(Path directory, boolean withCtime) throws IOException {
      CopyDetector detector =
          new CopyDetector(List.of(directory.resolve(MetaProperties.FILE)), withCtime);
      CRC32C crc = new CRC32C();
      crc.update(detector.fingerprint().getBytes(StandardCharsets.UTF_8));
      return crc.getValue();
    }
  }

  /** Older than every registered run: for a copy that may lack records of the run that it names. */
  public static final RunMark OUTDATED = new RunMark(0, List.of());

  /** The epoch of a new directory: older than every registered run, but not unknown. */
  public static final long FIRST_EPOCH = 1;

  private static final String FILE = "milena.runs";
  private static final int INCARNATIONS_MAX = 32;

  public RunMark {
    incarnations = List.copyOf(incarnations);
  }

  public RunMark(long brokerEpoch, List<Uuid> incarnations) {
    this(brokerEpoch, incarnations, Promise.NONE);
  }

  /** A missing or invalid file gives a mark that says nothing. */
  public static RunMark read(Path directory) throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(directory.resolve(FILE));
      String[] parts = new String(bytes, StandardCharsets.UTF_8).split("\n\n", 2);
      List<Uuid> promised =
          parts.length > 1 ? parts[1].lines().map(Uuid::fromString).toList() : List.of();
      return new RunMark(
          Long.parseLong(parts[0].lines().findFirst().orElse("")),
          parts[0].lines().skip(1).map(Uuid::fromString).toList(),
          promised.isEmpty()
              ? Promise.NONE
              : new Promise(
                  promised.get(0).getMostSignificantBits(),
                  promised.get(0).getLeastSignificantBits(),
                  Set.copyOf(promised.subList(1, promised.size()))));
    } catch (NoSuchFileException | IllegalArgumentException unknown) {
      return new RunMark(-1, List.of());
    }
  }

  public RunMark with(Promise made) {
    return new RunMark(brokerEpoch, incarnations, made);
  }

  /**
   * Adds a run, which has promised nothing yet. Keeps the oldest incarnation: in a series of failed
   * starts, it is the one that registered.
   */
  public RunMark plus(Uuid incarnation) {
    List<Uuid> all = new ArrayList<>(incarnations);
    all.add(incarnation);
    if (all.size() > INCARNATIONS_MAX) {
      all.remove(1);
    }
    return new RunMark(brokerEpoch, all);
  }

  public void write(Path directory) throws IOException {
    // If a power loss dropped a further incarnation, the directory would look like an older
    // snapshot, or keep the last run's promise.
    write(directory, incarnations.size() > 1);
  }

  public void write(Path directory, boolean fsyncs) throws IOException {
    StringBuilder text = new StringBuilder().append(brokerEpoch).append('\n');
    incarnations.forEach(incarnation -> text.append(incarnation).append('\n'));
    if (!promise.topics.isEmpty()) {
      text.append('\n').append(new Uuid(promise.fingerprint, promise.journalBytes)).append('\n');
      promise.topics.stream().sorted().forEach(topic -> text.append(topic).append('\n'));
    }
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    DurableFiles.replace(directory.resolve(FILE), bytes, fsyncs);
  }
}
