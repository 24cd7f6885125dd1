package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.log.disk.DurableFiles;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Writes a snapshot and its digest file, which Ratis requires. The log before a snapshot is
 * deleted, so both files are fsynced. The digest is written first: no crash leaves a snapshot
 * without one.
 */
public final class SnapshotFile {
  private SnapshotFile() {}

  /**
   * Writes both files, and returns the digest.
   *
   * @throws IOException when it can't be written; both files are then deleted
   */
  public static MD5Hash write(Path file, byte[] bytes) throws IOException {
    MD5Hash digest = MD5Hash.newInstance(MD5FileUtil.newMD5().digest(bytes));
    Path digestFile = MD5FileUtil.getDigestFileForFile(file.toFile()).toPath();
    String line = digest + " *" + file.getFileName() + "\n";
    try {
      DurableFiles.replace(digestFile, line.getBytes(StandardCharsets.UTF_8), true);
      DurableFiles.replace(file, bytes, true);
      return digest;
    } catch (IOException e) {
      Files.deleteIfExists(file);
      Files.deleteIfExists(file.resolveSibling(file.getFileName() + ".tmp"));
      Files.deleteIfExists(digestFile);
      Files.deleteIfExists(digestFile.resolveSibling(digestFile.getFileName() + ".tmp"));
      throw e;
    }
  }
}
