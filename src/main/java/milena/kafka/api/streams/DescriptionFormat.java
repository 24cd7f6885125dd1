package milena.kafka.api.streams;

import java.nio.ByteBuffer;
import milena.common.SinceKafka;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescription;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;

/**
 * Converts a topology description to and from the bytes that groups store. The update request and
 * the describe response use the same structure.
 */
@SinceKafka("4.4")
public final class DescriptionFormat {
  public static final byte SOURCE = 1;
  public static final byte PROCESSOR = 2;
  public static final byte SINK = 3;

  private static final short DESCRIBE_VERSION = 1;

  private DescriptionFormat() {}

  /** Takes the structure of either message. */
  public static byte[] write(Message description) {
    return Utils.toArray(MessageUtil.toByteBufferAccessor(description, DESCRIBE_VERSION).buffer());
  }

  public static TopologyDescription read(byte[] bytes) {
    return new TopologyDescription(
        new ByteBufferAccessor(ByteBuffer.wrap(bytes)), DESCRIBE_VERSION);
  }
}
