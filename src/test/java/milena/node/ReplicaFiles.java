package milena.node;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.FileRecords;

/** Reads, damages and replaces the files of a stopped replica. */
final class ReplicaFiles {
  private ReplicaFiles() {}

  static void flipBit(Path segment, int position) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    bytes[position] ^= 1;
    Files.write(segment, bytes, StandardOpenOption.WRITE);
  }

  static List<String> values(Path directory) throws IOException {
    List<String> values = new ArrayList<>();
    for (Path segment : files(directory, ".log")) {
      try (FileRecords records = FileRecords.open(segment.toFile(), false)) {
        records
            .records()
            .forEach(each -> values.add(StandardCharsets.UTF_8.decode(each.value()).toString()));
      }
    }
    return values;
  }

  static List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  static void restore(Path snapshot, Path directory) throws IOException {
    delete(directory);
    Files.move(snapshot, directory);
  }

  /** As a block-level snapshot, which the broker can't tell from the original files. */
  static void restoreBlocks(Path snapshot, Path directory) throws IOException {
    restore(snapshot, directory);
    Files.delete(directory.resolve("milena.boot.inode"));
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  static void shorten(Path segment) throws IOException {
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      assertTrue(file.size() > 0);
      file.truncate(file.size() / 2);
    }
  }
}
