package milena.streams.core;

import static milena.streams.core.TransientFailures.isTransient;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.stream.StreamTcpException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.luben.zstd.ZstdInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.charset.MalformedInputException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLHandshakeException;
import net.jpountz.lz4.LZ4FrameInputStream;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.SerializationException;
import org.junit.Assert;
import org.junit.Test;
import org.junit.function.ThrowingRunnable;
import org.scalatestplus.junit.JUnitSuite;
import org.xerial.snappy.Snappy;

public class TransientFailuresTest extends JUnitSuite {
  /** Has the getters of the exception with which a registry's client reports an HTTP error. */
  public static final class RestClientException extends Exception {
    private final int errorCode;
    private final int status;

    RestClientException(int status, int errorCode) {
      this.status = status;
      this.errorCode = errorCode;
    }

    public int getStatus() {
      return status;
    }

    public int getErrorCode() {
      return errorCode;
    }
  }

  @Test
  public void anOutageIsTransientHoweverItIsWrapped() {
    for (Throwable cause :
        List.of(
            new ConnectException(),
            new UnknownHostException(),
            new SSLHandshakeException(""),
            new IOException("Premature EOF"),
            new IOException("No response", new EOFException()),
            thrownIn(
                "io.confluent.kafka.schemaregistry.client.rest.RestService", badJson("<html>")),
            new RestClientException(503, 50301),
            new RestClientException(401, 401),
            new RestClientException(429, 429),
            new RestClientException(404, 50005),
            new TimeoutException(),
            new DisconnectException(),
            new AuthenticationException(""),
            new SQLTransientException(),
            new SQLException("the database system is starting up", "57P03"),
            new SQLException("no state"),
            new StreamTcpException("Tcp command [Connect(registry:8081)] failed"),
            new InterruptedException(),
            new OutOfMemoryError(),
            new NoClassDefFoundError())) {
      assertTrue(cause.toString(), isTransient(cause));
      assertTrue(
          cause.toString(), isTransient(new SerializationException(new ExecutionException(cause))));
    }
  }

  @Test
  public void malformedBytesAreNotTransient() {
    for (Throwable cause :
        List.of(
            badJson("{"),
            badJson("nonsense"),
            badJson("[]"),
            new UncheckedIOException(new EOFException()),
            new MalformedInputException(1),
            thrownIn("org.apache.avro.io.BinaryDecoder", new IOException("Invalid int encoding")),
            new RestClientException(404, 40403),
            new SerializationException("Unknown magic byte"),
            new CorruptRecordException(),
            new SerializationException("bad record"),
            new IllegalArgumentException(),
            new SQLException("invalid input syntax for type integer", "22P02"),
            new NumberFormatException(),
            new BufferUnderflowException(),
            new StackOverflowError())) {
      assertFalse(cause.toString(), isTransient(new SerializationException(cause)));
    }
  }

  @Test
  public void aMalformedCompressedPayloadIsNotTransient() {
    byte[] bytes = {9, -1, -1, 3, 4, 5, 6, 7, 8};
    for (ThrowingRunnable decompress :
        List.<ThrowingRunnable>of(
            () -> Snappy.uncompress(bytes),
            () -> new ZstdInputStream(new ByteArrayInputStream(bytes)).readAllBytes(),
            () -> new LZ4FrameInputStream(new ByteArrayInputStream(bytes)).readAllBytes(),
            () -> new GZIPInputStream(new ByteArrayInputStream(bytes)).readAllBytes())) {
      IOException cause = Assert.assertThrows(IOException.class, decompress);
      assertFalse(cause.toString(), isTransient(new SerializationException(cause)));
    }
  }

  @Test
  public void aMessageMayReportAnOutageOfTheRegistry() {
    for (String message :
        List.of(
            "Schema registry answered 503",
            "The registry at http://registry:8081 is unreachable: no route",
            "Schema Registry unavailable",
            "registry is down",
            "Can't connect to the schema registry")) {
      assertTrue(message, isTransient(new SerializationException(message)));
      assertTrue(message, isTransient(new RuntimeException(message, badJson("<html>"))));
    }
  }

  @Test
  public void aRecordsContentInAMessageIsNoOutage() {
    String content = "registry is down";
    Exception noConstant =
        Assert.assertThrows(IllegalArgumentException.class, () -> TimeUnit.valueOf(content));
    for (Throwable failure :
        List.of(
            noConstant,
            new SerializationException(noConstant.getMessage(), noConstant),
            new SerializationException(badJson('"' + content + '"').getMessage()),
            new SerializationException("bad record: " + content),
            new SerializationException("bad record '" + content + "'"),
            new SerializationException("bad record {state=" + content + "}"),
            new SerializationException("bad record the server is down"),
            new SerializationException("Schema 503 is not in the registry"),
            new SerializationException("Schema registry answered 404"))) {
      assertFalse(failure.toString(), isTransient(failure));
    }
  }

  @Test
  public void aCycleOfCausesEnds() {
    RuntimeException first = new RuntimeException();
    first.initCause(new RuntimeException(first));
    assertFalse(isTransient(first));
  }

  private static IOException badJson(String text) {
    return Assert.assertThrows(
        IOException.class, () -> new ObjectMapper().readValue(text, Integer.class));
  }

  private static Throwable thrownIn(String className, Throwable failure) {
    failure.setStackTrace(
        new StackTraceElement[] {new StackTraceElement(className, "read", null, -1)});
    return failure;
  }
}
