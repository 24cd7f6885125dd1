package milena.it.mirror;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import org.apache.kafka.common.TopicPartition;

/** Reads the segment files of running brokers. */
public final class StoredBatches {
  private StoredBatches() {}

  /** Returns, for each replica under the directory, the offset and body of each batch with data. */
  static List<List<String>> ofReplicas(Path root, TopicPartition partition) throws IOException {
    Map<Path, List<String>> replicas = new HashMap<>();
    for (Path file : filesUnder(root)) {
      if (file.getParent().endsWith(partition.toString()) && file.toString().endsWith(".log")) {
        List<String> found = replicas.computeIfAbsent(file.getParent(), any -> new ArrayList<>());
        byte[] bytes = contentOf(file);
        for (RecordBatches all = new RecordBatches().wrap(ByteBuffer.wrap(bytes)); all.next(); ) {
          if (all.batch().hasData()) {
            int from = all.position() + RecordBatch.HEADER_SIZE;
            int to = all.position() + all.batch().sizeInBytes();
            found.add(all.batch().baseOffset() + " " + HexFormat.of().formatHex(bytes, from, to));
          }
        }
      }
    }
    return List.copyOf(replicas.values());
  }

  /** Lists in order. Unlike {@link Files#walk}, it tolerates files that are deleted meanwhile. */
  static List<Path> filesUnder(Path path) {
    File[] children = path.toFile().listFiles();
    return children == null
        ? List.of(path)
        : Stream.of(children).sorted().flatMap(each -> filesUnder(each.toPath()).stream()).toList();
  }

  public static byte[] contentOf(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException deleted) {
      return new byte[0];
    }
  }
}
