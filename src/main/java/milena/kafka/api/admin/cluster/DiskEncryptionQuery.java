package milena.kafka.api.admin.cluster;

import java.nio.file.Path;
import java.util.Arrays;
import milena.common.TaggedField;
import milena.log.disk.DiskEncryption;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Message;

/**
 * Queries whether a broker's disks are encrypted, with a tagged field in DescribeLogDirs version 2
 * and later. The response has the field only on request, because some clients fail on unknown tags.
 */
public final class DiskEncryptionQuery {

  private DiskEncryptionQuery() {}

  public static DescribeLogDirsRequestData addTo(DescribeLogDirsRequestData request) {
    return TaggedField.DISK_ENCRYPTION.put(request);
  }

  /** Returns a directory's status, which is UNKNOWN if an earlier release responded. */
  public static DiskEncryption in(DescribeLogDirsResult directory) {
    byte[] number = TaggedField.DISK_ENCRYPTION.get(directory);
    return Arrays.stream(DiskEncryption.values())
        .filter(disk -> Arrays.equals(number, new byte[] {(byte) disk.number()}))
        .findAny()
        .orElse(DiskEncryption.UNKNOWN);
  }

  /** Adds a directory's status if the request has the tag. May block. */
  static void answer(Message request, Path path, DescribeLogDirsResult directory) {
    if (TaggedField.DISK_ENCRYPTION.isIn(request)) {
      TaggedField.DISK_ENCRYPTION.put(directory, (byte) DiskEncryption.of(path).number());
    }
  }
}
