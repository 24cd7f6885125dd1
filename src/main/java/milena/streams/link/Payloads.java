package milena.streams.link;

import akka.util.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import milena.common.TopicIdPartition;
import milena.record.AbortedTransaction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;

/**
 * Encodes requests and responses. A request's first byte is its type. The records of reads and
 * writes come last and are not copied.
 *
 * <pre>
 *   call    0 | api (2) | version (2) | client id length (2) | it | Kafka's message
 *   read    1 | topic id (16) | partition (4) | offset (8) | max bytes (4) | max wait (4)
 *             | committed only (1) | leader epoch (4) | includes waiting records (1)
 *   write   2 | topic id (16) | partition (4) | acks (2) | timeout (4) | the batch
 *   in a transaction
 *           3 | transactional id length (2) | it | as write from the topic id on
 *
 *   called  error (2) | Kafka's message
 *   chunk   error (2) | high watermark (8) | aborted (4) { producer, first, last (8 each) } | batches
 *   written error (2) | base offset (8) | append time (8) | message length (2, -1: none) | it
 * </pre>
 */
final class Payloads {
  private static final byte CALL = 0;
  private static final byte READ = 1;
  private static final byte WRITE = 2;
  private static final byte TRANSACTIONAL_WRITE = 3;

  private Payloads() {}

  record Call(String clientId, short version, ApiMessage request) {}

  static ByteString of(Call call) {
    byte[] client = call.clientId().getBytes(StandardCharsets.UTF_8);
    ByteBuffer head = ByteBuffer.allocate(7 + client.length);
    head.put(CALL).putShort(call.request().apiKey()).putShort(call.version());
    put(client, head);
    return join(head, message(call.request(), call.version()));
  }

  static ByteString of(ReadRequest read) {
    ByteBuffer head = ByteBuffer.allocate(43).put(READ);
    put(read.partition(), head);
    head.putLong(read.offset()).putInt(read.maxBytes()).putInt(read.maxWaitMs());
    head.put((byte) (read.committedOnly() ? 1 : 0)).putInt(read.leaderEpoch());
    head.put((byte) (read.includesWaiting() ? 1 : 0));
    return ByteString.fromArrayUnsafe(head.array());
  }

  static ByteString of(WriteRequest write) {
    ByteBuffer head;
    if (write.transactionalId() == null) {
      head = ByteBuffer.allocate(27).put(WRITE);
    } else {
      byte[] id = write.transactionalId().getBytes(StandardCharsets.UTF_8);
      head = ByteBuffer.allocate(29 + id.length).put(TRANSACTIONAL_WRITE);
      put(id, head);
    }
    put(write.partition(), head);
    head.putShort(write.acks()).putInt(write.timeoutMs());
    return join(head, write.batch());
  }

  /** Parses a {@link Call}, a {@link ReadRequest} or a {@link WriteRequest}. */
  static Object request(ByteString bytes) {
    ByteBuffer from = bytes.asByteBuffer();
    byte kind = from.get();
    switch (kind) {
      case CALL:
        ApiMessage request = ApiMessageType.fromApiKey(from.getShort()).newRequest();
        short version = from.getShort();
        String client = string(from);
        request.read(new ByteBufferAccessor(from), version);
        return new Call(client, version, request);
      case READ:
        return new ReadRequest(
            partition(from),
            from.getLong(),
            from.getInt(),
            from.getInt(),
            from.get() != 0,
            from.getInt(),
            from.get() != 0);
      case WRITE:
        return write(null, from);
      case TRANSACTIONAL_WRITE:
        return write(string(from), from);
      default:
        throw new IllegalArgumentException("Unknown type of request: " + kind);
    }
  }

  private static WriteRequest write(String transactionalId, ByteBuffer from) {
    return new WriteRequest(
        partition(from), from.getShort(), from.getInt(), transactionalId, from.slice());
  }

  static ByteString called(ApiMessage response, short version) {
    return join(ByteBuffer.allocate(2).putShort(Errors.NONE.code()), message(response, version));
  }

  static ByteString failed(Errors error) {
    return ByteString.fromArrayUnsafe(ByteBuffer.allocate(2).putShort(error.code()).array());
  }

  /** Parses the response to a call; throws the error of the broker's handler. */
  static ApiMessage called(ByteString bytes, short api, short version) {
    ByteBuffer from = bytes.asByteBuffer();
    Errors.forCode(from.getShort()).maybeThrow();
    ApiMessage response = ApiMessageType.fromApiKey(api).newResponse();
    response.read(new ByteBufferAccessor(from), version);
    return response;
  }

  static ByteString of(ReadResponse response) {
    ByteBuffer head = ByteBuffer.allocate(14 + 24 * response.aborted().size());
    head.putShort(response.error().code()).putLong(response.highWatermark());
    head.putInt(response.aborted().size());
    for (AbortedTransaction each : response.aborted()) {
      head.putLong(each.producerId()).putLong(each.firstOffset()).putLong(each.lastOffset());
    }
    return join(head, response.records());
  }

  static ReadResponse readResponse(ByteString bytes) {
    ByteBuffer from = bytes.asByteBuffer();
    Errors error = Errors.forCode(from.getShort());
    if (!from.hasRemaining()) {
      return ReadResponse.empty(error, -1);
    }
    long highWatermark = from.getLong();
    int count = from.getInt();
    List<AbortedTransaction> aborted = new ArrayList<>(0);
    for (int i = 0; i < count; i++) {
      aborted.add(new AbortedTransaction(from.getLong(), from.getLong(), from.getLong()));
    }
    return new ReadResponse(error, highWatermark, aborted, from.slice());
  }

  static ByteString of(WriteResponse response) {
    byte[] message =
        response.message() == null ? null : response.message().getBytes(StandardCharsets.UTF_8);
    ByteBuffer head = ByteBuffer.allocate(20 + (message == null ? 0 : message.length));
    head.putShort(response.error().code()).putLong(response.baseOffset());
    head.putLong(response.logAppendTimeMs()).putShort((short) (message == null ? -1 : 0));
    if (message != null) {
      head.put(message);
    }
    return ByteString.fromArrayUnsafe(head.array());
  }

  static WriteResponse writeResponse(ByteString bytes) {
    ByteBuffer from = bytes.asByteBuffer();
    Errors error = Errors.forCode(from.getShort());
    if (!from.hasRemaining()) {
      return WriteResponse.rejected(error);
    }
    long baseOffset = from.getLong();
    long appendTimeMs = from.getLong();
    String message = from.getShort() < 0 ? null : Utils.utf8(from);
    return new WriteResponse(error, message, baseOffset, appendTimeMs);
  }

  private static ByteBuffer message(ApiMessage message, short version) {
    return MessageUtil.toByteBufferAccessor(message, version).buffer();
  }

  private static void put(byte[] string, ByteBuffer to) {
    to.putShort((short) string.length).put(string);
  }

  private static String string(ByteBuffer from) {
    return new ByteBufferAccessor(from).readString(from.getShort());
  }

  private static void put(TopicIdPartition partition, ByteBuffer to) {
    to.putLong(partition.topicId().getMostSignificantBits());
    to.putLong(partition.topicId().getLeastSignificantBits());
    to.putInt(partition.partition());
  }

  private static TopicIdPartition partition(ByteBuffer from) {
    return new TopicIdPartition(new Uuid(from.getLong(), from.getLong()), from.getInt());
  }

  /** Joins both without copying the heap buffer of the second. */
  private static ByteString join(ByteBuffer head, ByteBuffer rest) {
    ByteString first = ByteString.fromArrayUnsafe(head.array());
    if (!rest.hasRemaining()) {
      return first;
    }
    return rest.hasArray()
        ? first.concat(
            ByteString.fromArrayUnsafe(
                rest.array(), rest.arrayOffset() + rest.position(), rest.remaining()))
        : first.concat(ByteString.fromByteBuffer(rest));
  }
}
