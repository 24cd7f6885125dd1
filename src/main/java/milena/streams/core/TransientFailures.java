package milena.streams.core;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;

/**
 * Tells a deserializer's failure that may pass, such as an outage of its schema registry, from a
 * malformed record. Only a malformed record may be skipped. Types are recognized by their names,
 * since the libraries of deserializers are not on Milena's class path.
 */
public final class TransientFailures {
  /** Matches the simple name of the exception's class or of a superclass. */
  private static final Pattern TRANSIENT_TYPE =
      Pattern.compile(
          "(?<!Non|Not)(Retriable|Retryable|Transient|Recoverable)|Timeout|Interrupt|Connection"
              + "|RejectedExecution|Unavailable|Unresolved|Throttl|CircuitBreaker|CallNotPermitted"
              + "|Cancellation|Authentication|Authorization|Tcp|Socket|Unreachable");

  /** The I/O exceptions with which parsers reject bytes in memory. */
  private static final Pattern MALFORMED_TYPE =
      Pattern.compile(
          "EOF|Json|Parse|Malformed|Format|Coding|Encoding|Conversion|ObjectStream|Zip"
              + "|InvalidProtocolBuffer");

  private static final Pattern PARSER_CODE =
      Pattern.compile(
          "^(com\\.fasterxml\\.jackson|org\\.apache\\.avro|com\\.google\\.(protobuf|gson))\\."
              + "|\\.(snappy|zstd|lz4|compress)\\.");

  /** What fails in this code concerns a server's response, even if it can't be parsed. */
  private static final Pattern NETWORK_CODE =
      Pattern.compile(
          "^(sun\\.net\\.www\\.(http|protocol\\.https?)|jdk\\.internal\\.net|okhttp3"
              + "|org\\.apache\\.(http|hc)|io\\.confluent\\..*\\.client\\.rest)\\.");

  /** Messages quote a record's content after a colon, a quotation mark or a bracket. */
  private static final Pattern QUOTATION = Pattern.compile(":\\s|\\B'|[\"`{\\[(<=\\n]");

  private static final Pattern OUTAGE_WORDS =
      Pattern.compile(
          "\\b((un|not )(available|reachable)|down|reach|connect(ion)?|timeout|timed out"
              + "|(answered|returned|with|status|http|code|error) (?!404)[45]\\d\\d)\\b");

  /** The class of SQL states for invalid values, which come from the record. */
  private static final String SQL_DATA_EXCEPTION = "22";

  /** Confluent's code for an error page that is not the registry's, as from a proxy. */
  private static final int FOREIGN_ERROR_CODE = 50005;

  private static final int NOT_FOUND = 404;

  private TransientFailures() {}

  /** Whether the same record might be deserialized later. */
  public static boolean isTransient(Throwable failure) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Throwable each = failure; each != null && seen.add(each); each = each.getCause()) {
      OptionalInt status = httpStatus(each);
      if (status.isPresent()) {
        // Bytes that only look like a schema id are malformed, too.
        return status.getAsInt() != NOT_FOUND
            || number(each, "getErrorCode").orElse(0) == FOREIGN_ERROR_CODE;
      }
      if (isTransientItself(each)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isTransientItself(Throwable failure) {
    if (failure instanceof StackOverflowError || failure instanceof CorruptRecordException) {
      return false;
    }
    if (failure instanceof Error
        || isOfType(failure, TRANSIENT_TYPE)
        || Arrays.stream(failure.getStackTrace()).anyMatch(frame -> isIn(frame, NETWORK_CODE))) {
      return true;
    }
    if (failure instanceof SQLException sql) {
      return sql.getSQLState() == null || !sql.getSQLState().startsWith(SQL_DATA_EXCEPTION);
    }
    return !isFromParser(failure)
        && (failure instanceof IOException || reportsRegistryOutage(failure));
  }

  private static boolean isFromParser(Throwable failure) {
    StackTraceElement[] frames = failure.getStackTrace();
    return failure instanceof IllegalArgumentException
        || isOfType(failure, MALFORMED_TYPE)
        || frames.length > 0 && isIn(frames[0], PARSER_CODE);
  }

  private static boolean reportsRegistryOutage(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure.getCause() != null) {
      // A wrapper may repeat a parser's message.
      message = message.replace(String.valueOf(failure.getCause().getMessage()), "");
    }
    String ownWords = QUOTATION.split(message, 2)[0].toLowerCase(Locale.ROOT);
    return ownWords.contains("registry") && OUTAGE_WORDS.matcher(ownWords).find();
  }

  private static boolean isIn(StackTraceElement frame, Pattern packages) {
    return packages.matcher(frame.getClassName()).find();
  }

  private static boolean isOfType(Throwable failure, Pattern names) {
    return Stream.<Class<?>>iterate(failure.getClass(), type -> type != null, Class::getSuperclass)
        .anyMatch(type -> names.matcher(type.getSimpleName()).find());
  }

  private static OptionalInt httpStatus(Throwable failure) {
    return Stream.of("getStatus", "getStatusCode", "statusCode")
        .flatMapToInt(getter -> number(failure, getter).stream())
        .filter(status -> status >= 300 && status < 600)
        .findFirst();
  }

  private static OptionalInt number(Throwable failure, String getter) {
    try {
      return failure.getClass().getMethod(getter).invoke(failure) instanceof Integer value
          ? OptionalInt.of(value)
          : OptionalInt.empty();
    } catch (ReflectiveOperationException e) {
      return OptionalInt.empty();
    }
  }
}
