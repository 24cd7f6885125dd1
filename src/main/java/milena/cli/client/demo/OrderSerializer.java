package milena.cli.client.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import milena.cli.client.Json;
import org.apache.kafka.common.serialization.Serializer;

/** Writes an order as a registry's serializer does: a zero byte, the schema's id, and the JSON. */
record OrderSerializer(int schemaId) implements Serializer<JsonNode> {
  private static final int ATTEMPTS_MAX = 60;
  private static final long RETRY_DELAY_MS = 1_000;

  private static final String SCHEMA =
      """
      {"title": "Order", "type": "object", "additionalProperties": false, "properties": {
        "id": {"type": "integer"},
        "customer": {"type": "object", "properties": {
          "name": {"type": "string"},
          "country": {"type": "string"}}},
        "item": {"type": "string"},
        "quantity": {"type": "integer", "minimum": 1}}}
      """;

  /** Registers the schema, and waits for a registry that is still electing its leader. */
  static OrderSerializer register(String registryUrl, String topic)
      throws IOException, InterruptedException {
    String body = Json.object().put("schemaType", "JSON").put("schema", SCHEMA).toString();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(registryUrl + "/subjects/" + topic + "-value/versions"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    for (int attempt = 1; ; attempt++) {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() == 200) {
        return new OrderSerializer(new ObjectMapper().readTree(response.body()).path("id").asInt());
      } else if (response.statusCode() < 500 || attempt == ATTEMPTS_MAX) {
        throw new IOException("the registry has rejected its schema: " + response.body());
      }
      Thread.sleep(RETRY_DELAY_MS);
    }
  }

  @Override
  public byte[] serialize(String topic, JsonNode order) {
    byte[] json = order.toString().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(5 + json.length).put((byte) 0).putInt(schemaId).put(json).array();
  }
}
