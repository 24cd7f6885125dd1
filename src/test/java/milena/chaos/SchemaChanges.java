package milena.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import milena.chaos.Finding.Kind;
import milena.it.fixture.Await;
import milena.it.registry.RegistryCalls;

/** Registers schemas through all nodes. Each must keep the id that was acknowledged for it. */
final class SchemaChanges extends Changes {
  private static final int SCHEMAS = 200;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<RegistryCalls> registries;
  private final History history;
  private final Random random;
  private final Consumer<String> diary;
  private final Map<String, Integer> idsBySchema = new ConcurrentHashMap<>();

  SchemaChanges(SecuritySetup security, History history, Random random, Consumer<String> diary)
      throws GeneralSecurityException, IOException {
    super(random, diary);
    HttpClient client =
        HttpClient.newBuilder()
            .sslContext(security.clientContext())
            .connectTimeout(Duration.ofSeconds(5))
            .build();
    String login = SecuritySetup.USER + ":" + SecuritySetup.PASSWORD;
    this.registries =
        security.registryUrls().stream()
            .map(url -> new RegistryCalls(client, url, Map.of()).as(login))
            .toList();
    this.history = history;
    this.random = random;
    this.diary = diary;
  }

  /** Waits until all nodes know the user, and registers a JSON Schema for the topic's values. */
  void requireIntegers(String topic) throws Exception {
    for (RegistryCalls registry : registries) {
      Await.until("the user's login", () -> registry.send("GET /subjects").statusCode() == 200);
      registry.register(
          topic + "-value", Map.of("schemaType", "JSON", "schema", "{\"type\":\"integer\"}"));
    }
  }

  @Override
  void change() throws InterruptedException {
    int size = 1 + random.nextInt(SCHEMAS);
    String schema = "{\"type\":\"fixed\",\"name\":\"Code\",\"size\":%d}".formatted(size);
    String request =
        "POST /subjects/%s-%d/versions %s"
            .formatted(SecuritySetup.USER, size, JSON.createObjectNode().put("schema", schema));
    try {
      HttpResponse<String> response =
          registries.get(random.nextInt(registries.size())).send(request);
      if (response.statusCode() == 200) {
        int id = JSON.readTree(response.body()).get("id").asInt();
        Integer earlier = idsBySchema.putIfAbsent(schema, id);
        if (earlier != null && earlier != id) {
          history.found(Kind.LOST, "%s had id %d, and has %d".formatted(schema, earlier, id));
        }
      } else if (response.statusCode() < 500) {
        history.found(Kind.CLIENT_ERROR, request + " returned " + response.body());
      } else {
        diary.accept("  registry: " + response.body());
      }
    } catch (IOException fault) {
      diary.accept("  registry: " + fault);
    }
  }

  /** Reads all schemas from all nodes, after the {@link #end}. */
  void check() throws IOException, InterruptedException {
    for (RegistryCalls registry : registries) {
      for (Map.Entry<String, Integer> each : idsBySchema.entrySet()) {
        JsonNode body = JSON.readTree(registry.send("GET /schemas/ids/" + each.getValue()).body());
        if (!body.path("schema").asText().equals(each.getKey())) {
          history.found(Kind.LOST, "%s returns %s for %s".formatted(registry.url(), body, each));
        }
      }
    }
    diary.accept(idsBySchema.size() + " schemas checked");
  }
}
