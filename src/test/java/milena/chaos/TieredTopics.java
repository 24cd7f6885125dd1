package milena.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * This workload gives some topics a local retention of seconds, and causes remote storage outages.
 * The nodes reach the store's folder by a link, which is removed meanwhile.
 */
final class TieredTopics extends Changes {
  /** It is encrypted, and nobody deletes its records: readers always begin at offset 0. */
  static final String WHOLE = "chaos-1";

  static final List<String> ALL = List.of(WHOLE, "chaos-3", TransactionClients.WRITTEN);

  static final String LOCAL_RETENTION_MS = "3000";
  static final Path FOLDER = Path.of("objects");

  private static final String LINK = "store";

  private final Path link;
  private final Random random;
  private final Consumer<String> diary;
  private int absences;

  TieredTopics(Path home, Random random, Consumer<String> diary) {
    super(random, diary);
    this.link = home.resolve(LINK);
    this.random = random;
    this.diary = diary;
  }

  /** Makes the store, and returns what the nodes must be told. */
  static Map<String, String> nodeSettings(Path home) throws IOException {
    Files.createDirectories(home.resolve(FOLDER));
    Files.deleteIfExists(home.resolve(LINK));
    return Map.of(
        "milena.tier.store",
        Files.createSymbolicLink(home.resolve(LINK), FOLDER).toString(),
        "remote.log.manager.task.interval.ms",
        "500");
  }

  /** What a topic is created with. */
  static Map<String, String> settingsOf(String topic) {
    return ALL.contains(topic)
        ? Map.of(
            "remote.storage.enable", "true",
            "segment.ms", "2000",
            "local.retention.ms", LOCAL_RETENTION_MS,
            "file.delete.delay.ms", "0")
        : Map.of();
  }

  String told() {
    return absences + " times without the store";
  }

  @Override
  void change() throws InterruptedException {
    if (absences > 0 && random.nextInt(4) > 0) {
      return;
    }
    try {
      diary.accept("the store is away");
      absences++;
      Files.delete(link);
      Thread.sleep(random.nextInt(random.nextInt(5) == 0 ? 15_000 : 3_000));
      Files.createSymbolicLink(link, FOLDER);
      diary.accept("the store is back");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
