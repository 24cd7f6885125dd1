import org.apache.avro.io.EncoderFactory;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.serialization.Deserializer;
import java.net.URI;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serializer;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.ConcurrentHashMap;
import java.io.IOException;
import java.util.Map;
import org.apache.avro.generic.GenericDatumWriter;
import java.nio.ByteBuffer;
import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpClient;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.Decoder;
import org.apache.kafka.common.errors.SerializationException;
/** Writes and reads Avro values in Confluent's wire format: the byte 0, the schema id, the data. */
final class AvroSerde {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int PREFIX_BYTES = 5;
private static final int ATTEMPTS_MAX = 10;

  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<Integer, Schema> schemasById = new ConcurrentHashMap<>();
  private final String registryUrl;

  AvroSerde(String registryUrl) {
    this.registryUrl = registryUrl;
  }

  /** Registers the schema, which fails if it is incompatible with the subject's last version. */
  Serializer<GenericRecord> serializer(String subject, Schema schema) {
    String body = JSON.createObjectNode().put("schema", schema.toString()).toString();
    HttpRequest.Builder registration = request("/subjects/" + subject + "/versions").POST(HttpRequest.BodyPublishers.ofString(body));
    int id = send(registration).get("id").asInt();
    GenericDatumWriter<GenericRecord> writer = new GenericDatumWriter<>(schema);
    return (topic, record) -> {
      try (ByteArrayOutputStream out = new ByteArrayOutputStream()) {
        out.write(ByteBuffer.allocate(PREFIX_BYTES).put((byte) 0).putInt(id).array());
        writer.write(record, EncoderFactory.get().directBinaryEncoder(out, null));
        return out.toByteArray();
      } catch (IOException e) {
        throw new SerializationException(e);
      }
    };
  }

  /** Converts each value from the schema that it was written with to the reader's schema. */
  Deserializer<GenericRecord> deserializer(Schema reader) {
    return (topic, bytes) -> {
      Schema writer = schemasById.computeIfAbsent(ByteBuffer.wrap(bytes).getInt(1), this::fetch);
      Decoder in = DecoderFactory.get().binaryDecoder(bytes, PREFIX_BYTES, bytes.length - PREFIX_BYTES, null);
      try {
        return new GenericDatumReader<GenericRecord>(writer, reader).read(null, in);
      } catch (IOException e) {
        throw new SerializationException(e);
      }
    };
  }

  private Schema fetch(int id) {
    return new Schema.Parser().parse(send(request("/schemas/ids/" + id)).get("schema").asText());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(registryUrl + path)).header("Content-Type", "application/json").timeout(Duration.ofMinutes(1));
  }

  private JsonNode send(HttpRequest.Builder request) {
    HttpResponse<String> response; int attempts = 0;
// The registry responds with status 500 during a leader election.
do { response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join(); } while (response.statusCode() == 500 && ++attempts < ATTEMPTS_MAX);
    try {
      JsonNode body = JSON.readTree(response.body());
      if (response.statusCode() != 200) {
        throw new SerializationException(body.path("message").asText());
      }
      return body;
    } catch (IOException e) {
      throw new SerializationException(e);
    }
  }
}
