package milena.mirror.api;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;
import milena.common.Outcome;
import milena.common.PatternLimits;
import milena.common.TaggedField;
import milena.metadata.MirrorOptions;
import milena.metadata.mirror.MirrorSource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/** Encodes and decodes the tagged fields. A response has the result, or an error's message. */
public final class MirrorMessages {
  /** The version of DescribeLogDirs that carries queries between nodes. */
  public static final short QUERY_VERSION = 4;

  private static final int REQUEST_BYTES_MAX = 256 << 10;
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private MirrorMessages() {}

  public static DescribeLogDirsRequestData request(MirrorQuery query) {
    return put(TaggedField.MIRROR_QUERY, new DescribeLogDirsRequestData(), query);
  }

  public static AlterPartitionReassignmentsRequestData request(MirrorChange change) {
    return put(TaggedField.MIRROR_CHANGE, new AlterPartitionReassignmentsRequestData(), change);
  }

  /** Throws Kafka's exception for an invalid request. */
  public static MirrorQuery queryIn(Message request) {
    MirrorQuery query = readRequest(TaggedField.MIRROR_QUERY.get(request), MirrorQuery.class);
    require(
        query != null && query.type() != null && query.source() != null && query.subject() != null);
    if (query.type() != MirrorQuery.Type.GROUP) {
      requirePattern(query.subject());
    }
    return query;
  }

  /** Throws Kafka's exception for an invalid request. */
  public static MirrorChange changeIn(Message request) {
    MirrorChange change = readRequest(TaggedField.MIRROR_CHANGE.get(request), MirrorChange.class);
    require(change != null && change.action() != null && change.source() != null);
    requirePattern(change.topics());
    if (change.action() == MirrorChange.Action.START) {
      MirrorOptions options = change.options();
      require(options != null);
      Stream.of(options.topics(), options.except(), options.groups())
          .forEach(MirrorMessages::requirePattern);
    }
    return change;
  }

  private static <T> T readRequest(byte[] json, Class<T> type) {
    require(json.length <= REQUEST_BYTES_MAX);
    return read(json, type);
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw Errors.INVALID_REQUEST.exception("The mirror request is incomplete or too large.");
    }
  }

  private static void requirePattern(String pattern) {
    require(pattern != null);
    String fault = PatternLimits.fault(pattern);
    if (fault != null) {
      throw Errors.INVALID_REGULAR_EXPRESSION.exception("A pattern is invalid: " + fault + ".");
    }
  }

  public static ApiMessage queryResponse(Outcome outcome, Object result) {
    var response = new DescribeLogDirsResponseData().setErrorCode(outcome.errorCode());
    return put(TaggedField.MIRROR_QUERY, response, outcome.ok() ? result : outcome.message());
  }

  public static ApiMessage changeResponse(Outcome outcome, Object result) {
    var response = new AlterPartitionReassignmentsResponseData().setErrorCode(outcome.errorCode());
    return put(TaggedField.MIRROR_CHANGE, response, outcome.ok() ? result : outcome.message());
  }

  /** Returns the result of a query or a change, or throws Kafka's exception for its error. */
  public static <T> T resultIn(ApiMessage response, Class<T> type) {
    return response instanceof DescribeLogDirsResponseData query
        ? result(query.errorCode(), TaggedField.MIRROR_QUERY.get(query), type)
        : result(
            ((AlterPartitionReassignmentsResponseData) response).errorCode(),
            TaggedField.MIRROR_CHANGE.get(response),
            type);
  }

  private static <T> T result(short errorCode, byte[] json, Class<T> type) {
    if (errorCode != Errors.NONE.code()) {
      throw Errors.forCode(errorCode).exception(json == null ? null : read(json, String.class));
    }
    if (json == null) {
      throw Errors.UNSUPPORTED_VERSION.exception(
          "Mirroring needs Milena 0.4 or later, and %s on every broker."
              .formatted(MirrorSource.DIRECTORY_SETTING));
    }
    return read(json, type);
  }

  private static <T> T read(byte[] json, Class<T> type) {
    try {
      return JSON.readValue(json, type);
    } catch (IOException e) {
      throw Errors.INVALID_REQUEST.exception(
          "The tagged field is not a valid " + type.getSimpleName() + ".");
    }
  }

  private static <M extends Message> M put(TaggedField field, M message, Object value) {
    try {
      return field.put(message, JSON.writeValueAsBytes(value));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
