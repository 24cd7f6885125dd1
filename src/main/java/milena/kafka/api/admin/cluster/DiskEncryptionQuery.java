package milena.kafka.api.admin.cluster;

import java.nio.file.Path;
import java.util.Arrays;
import milena.common.TaggedField;
import milena.log.disk.DiskEncryption;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Message;

/**
 * Asks a broker whether its disks are encrypted. Question and answers are tags in DescribeLogDirs,
 * from version 2 on. Only who asks gets them, since some clients fail on a tag.
 */
public final class DiskEncryptionQuery {

  private DiskEncryptionQuery() {}

  public static DescribeLogDirsRequestData addTo(DescribeLogDirsRequestData request) {
    return TaggedField.DISK_ENCRYPTION.put(request);
  }

  /** The answer for a directory; unknown of earlier releases. */
  public static DiskEncryption in(DescribeLogDirsResult directory) {
    byte[] number = TaggedField.DISK_ENCRYPTION.get(directory);
    return Arrays.stream(DiskEncryption.values())
        .filter(disk -> Arrays.equals(number, new byte[] {(byte) disk.number()}))
        .findAny()
        .orElse(DiskEncryption.UNKNOWN);
  }

  /** Answers for a directory if the request asks. May block. */
  static void answer(Message request, Path path, DescribeLogDirsResult directory) {
    if (TaggedField.DISK_ENCRYPTION.isIn(request)) {
      TaggedField.DISK_ENCRYPTION.put(directory, (byte) DiskEncryption.of(path).number());
    }
  }
}
