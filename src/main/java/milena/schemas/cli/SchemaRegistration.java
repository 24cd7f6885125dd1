package milena.schemas.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Properties;
import java.util.function.Function;
import milena.cli.client.Json;
import milena.schemas.core.view.RecordEncoder;

/** Registers a schema as a producer's serializer does, in a registry without authentication. */
public final class SchemaRegistration {
  private static final int TIMEOUT_SECONDS = 60;

  private SchemaRegistration() {}

  /** Returns the function that encodes JSON with this Avro schema. */
  public static Function<String, byte[]> register(String url, String subject, String avroSchema) {
    RegistryClient registry =
        new RegistryClient(new RegistryConnector(url, new Properties(), TIMEOUT_SECONDS));
    JsonNode body = Json.object().put("schema", avroSchema);
    int id =
        registry
            .post(RegistryClient.path("/subjects/%s/versions", subject), body)
            .path("id")
            .asInt();
    return new RecordEncoder(id, new RestLookup(registry).parse(body, subject))::fromJson;
  }
}
