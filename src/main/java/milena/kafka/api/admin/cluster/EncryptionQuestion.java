package milena.kafka.api.admin.cluster;

import java.nio.file.Path;
import java.util.Arrays;
import milena.log.disk.DiskEncryption;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Asks a broker whether its disks are encrypted. Question and answers are tags in DescribeLogDirs,
 * from version 2 on. Only who asks gets them, since some clients fail on a tag.
 */
public final class EncryptionQuestion {
  private static final int TAG = ProblemsQuestion.TAG + 1;

  private EncryptionQuestion() {}

  public static DescribeLogDirsRequestData addTo(DescribeLogDirsRequestData request) {
    request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    return request;
  }

  /** The answer for a directory; unknown of earlier releases. */
  public static DiskEncryption in(DescribeLogDirsResult directory) {
    return Arrays.stream(DiskEncryption.values())
        .filter(disk -> directory.unknownTaggedFields().contains(tag(disk)))
        .findAny()
        .orElse(DiskEncryption.UNKNOWN);
  }

  /** Answers for a directory if the request asks. May block. */
  static void answer(Message request, Path path, DescribeLogDirsResult directory) {
    if (request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG)) {
      directory.unknownTaggedFields().add(tag(DiskEncryption.of(path)));
    }
  }

  private static RawTaggedField tag(DiskEncryption disk) {
    return new RawTaggedField(TAG, new byte[] {(byte) disk.number()});
  }
}
