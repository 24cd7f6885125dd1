package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import milena.metadata.format.ImageCodec;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Writes and verifies a snapshot and its digest file, which Ratis requires. The log before a
 * snapshot is deleted, so the snapshot is fsynced. The digest is not, because the next start can
 * recompute it.
 */
public final class SnapshotFile {
  private SnapshotFile() {}

  /**
   * Writes both files, and returns the digest.
   *
   * @throws IOException when it can't be written; both files are then deleted
   */
  public static MD5Hash write(Path file, byte[] bytes) throws IOException {
    try {
      MD5Hash digest = updateDigest(file, bytes);
      DurableFiles.replace(file, bytes, true);
      return digest;
    } catch (IOException e) {
      for (Path each : List.of(file, digestFile(file))) {
        Files.deleteIfExists(each);
        Files.deleteIfExists(DurableFiles.temporary(each));
      }
      throw e;
    }
  }

  /** Lists the snapshots in Ratis's directory, newest first. */
  public static List<Path> list(Path group) throws IOException {
    Path directory = group.resolve("sm");
    if (Files.notExists(directory)) {
      return List.of();
    }
    return LogFiles.namesIn(directory).stream()
        .filter(SimpleStateMachineStorage.SNAPSHOT_REGEX.asMatchPredicate())
        .map(directory::resolve)
        .sorted(Comparator.comparingLong(SnapshotFile::indexOf).reversed())
        .toList();
  }

  /** The index of the last entry that the snapshot covers. */
  public static long indexOf(Path file) {
    return SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file.toFile()).getIndex();
  }

  /** Returns whether the snapshot is intact. If so, it repairs the digest. */
  static boolean verify(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    boolean isIntact = ImageCodec.isIntact(bytes);
    if (isIntact) {
      updateDigest(file, bytes);
    }
    return isIntact;
  }

  private static MD5Hash updateDigest(Path file, byte[] bytes) throws IOException {
    MD5Hash digest = MD5Hash.newInstance(MD5FileUtil.newMD5().digest(bytes));
    byte[] line = (digest + " *" + file.getFileName() + "\n").getBytes(StandardCharsets.UTF_8);
    Path digestFile = digestFile(file);
    if (Files.notExists(digestFile) || !Arrays.equals(line, Files.readAllBytes(digestFile))) {
      DurableFiles.replace(digestFile, line, false);
    }
    return digest;
  }

  private static Path digestFile(Path file) {
    return MD5FileUtil.getDigestFileForFile(file.toFile()).toPath();
  }
}
