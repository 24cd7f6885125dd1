package milena.power;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * What a disk holds when the power fails after a step. Each file and each directory fares on its
 * own. Of a file's changes since its last force, any sector may be missing. Of a directory's
 * changes since its last force, the first ones are kept; but a subdirectory's new name may get
 * ahead of them.
 */
final class Outage {
  private static final int SECTOR_BYTES = 512;

  /** What is lost of all that was not forced. */
  enum Loss {
    ALL,
    BYTES,
    NAMES,
    /** Only what the ignored line would have saved. */
    IGNORED,
    ANY
  }

  private final Disk.Step step;
  private final int index;
  private final String ignored;
  private final Loss loss;
  private final Random random;
  private final List<String> lost = new ArrayList<>();

  /** The bytes by path; null for a directory. */
  private final Map<Path, byte[]> files = new TreeMap<>();

  private boolean missesIgnored;

  /**
   * @param ignored a line of the product whose forces do nothing, or ""
   */
  Outage(List<Disk.Step> steps, int index, String ignored, Loss loss, Random random) {
    this.step = steps.get(index);
    this.index = index;
    this.ignored = ignored;
    this.loss = loss;
    this.random = random;
    add(Path.of(""), step.root());
  }

  private void add(Path path, Inode inode) {
    if (inode instanceof Inode.File file) {
      List<byte[]> versions = file.history().possible(index, ignored);
      boolean isTorn = loss == Loss.ANY && versions.size() > 1 && random.nextInt(3) == 0;
      files.put(
          path,
          isTorn
              ? torn(path, versions, saved(inode, versions))
              : versions.get(choose(path, inode, versions)));
    } else {
      List<Map<String, Inode>> versions =
          ((Inode.Directory) inode).history().possible(index, ignored);
      int chosen = choose(path, inode, versions);
      Map<String, Inode> names = new TreeMap<>(versions.get(chosen));
      for (var entry : versions.get(versions.size() - 1).entrySet()) {
        if ((loss == Loss.ANY || loss == Loss.IGNORED)
            && entry.getValue() instanceof Inode.Directory
            && !names.containsKey(entry.getKey())
            && random.nextBoolean()) {
          names.values().remove(entry.getValue());
          names.put(entry.getKey(), entry.getValue());
        }
      }
      files.put(path, null);
      names.forEach((name, child) -> add(path.resolve(name), child));
    }
  }

  /** How many of the first versions the ignored line would have ruled out. */
  private int saved(Inode inode, List<?> versions) {
    return versions.size() - inode.history().possible(index, "").size();
  }

  private int choose(Path path, Inode inode, List<?> versions) {
    int last = versions.size() - 1;
    int saved = saved(inode, versions);
    int chosen =
        switch (loss) {
          case ALL -> 0;
          case BYTES -> inode instanceof Inode.File ? 0 : last;
          case NAMES -> inode instanceof Inode.File ? last : 0;
          case IGNORED -> saved > 0 ? random.nextInt(saved) : last;
          case ANY -> random.nextBoolean() ? last : random.nextInt(last + 1);
        };
    missesIgnored |= chosen < saved;
    if (chosen < last) {
      lost.add("/%s lacks %d of %d changes".formatted(path, last - chosen, last));
    }
    return chosen;
  }

  /**
   * The length of one version, with each sector from any version between the same two truncations;
   * zeros where that one is shorter.
   */
  private byte[] torn(Path path, List<byte[]> all, int saved) {
    int first = random.nextInt(all.size());
    byte[] torn = new byte[all.get(first).length];
    int end = first + 1;
    while (first > 0 && all.get(first - 1).length <= all.get(first).length) {
      first--;
    }
    while (end < all.size() && all.get(end - 1).length <= all.get(end).length) {
      end++;
    }
    List<byte[]> versions = all.subList(first, end);
    for (int at = 0; at < torn.length; at += SECTOR_BYTES) {
      int chosen = random.nextInt(versions.size());
      missesIgnored |= first + chosen < saved;
      byte[] from = versions.get(chosen);
      int count = Math.min(SECTOR_BYTES, Math.min(from.length, torn.length) - at);
      if (count > 0) {
        System.arraycopy(from, at, torn, at, count);
      }
    }
    lost.add("/" + path + " is torn");
    return torn;
  }

  /** Whether something is lost that the ignored line would have saved. */
  boolean missesIgnored() {
    return missesIgnored;
  }

  /** Equal for outages that leave the same files under the same promise. */
  List<Object> fingerprint() {
    List<Object> parts = new ArrayList<>(List.of(step.promise()));
    files.forEach((path, bytes) -> parts.add(List.of(path, Arrays.hashCode(bytes))));
    return parts;
  }

  /** Replaces all that is below the directory. */
  void write(Path root) throws IOException {
    empty(root.toFile());
    for (var file : files.entrySet()) {
      Path path = root.resolve(file.getKey());
      if (file.getValue() == null) {
        Files.createDirectories(path);
      } else {
        Files.write(path, file.getValue());
      }
    }
  }

  private static void empty(File directory) throws IOException {
    for (File file : directory.listFiles()) {
      if (file.isDirectory()) {
        empty(file);
      }
      Files.delete(file.toPath());
    }
  }

  /** Checks the step's promise in a scratch directory. */
  void check(Path scratch) throws IOException {
    write(scratch);
    try {
      step.promise().check(scratch);
    } catch (Exception | AssertionError broken) {
      throw new AssertionError(
          "The power fails after step %d, %s. %s: %s".formatted(index, step.what(), lost, broken),
          broken);
    }
  }
}
