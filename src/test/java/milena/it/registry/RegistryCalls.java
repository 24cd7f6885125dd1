package milena.it.registry;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;

/** Sends requests to a schema registry and checks the responses, in the notation of routes.txt. */
public record RegistryCalls(HttpClient client, String url, Map<String, String> headers) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public RegistryCalls(String url) {
    this(HttpClient.newHttpClient(), url, Map.of());
  }

  RegistryCalls with(String header, String value) {
    return new RegistryCalls(client, url, Map.of(header, value));
  }

  public RegistryCalls as(String userAndPassword) {
    return with(
        "Authorization",
        "Basic "
            + Base64.getEncoder().encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8)));
  }

  public HttpResponse<String> send(String request) throws IOException, InterruptedException {
    String[] parts = request.split(" ", 3);
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create(url + parts[1]))
            .timeout(Await.LIMIT)
            .method(
                parts[0], HttpRequest.BodyPublishers.ofString(parts.length == 3 ? parts[2] : ""));
    headers.forEach(builder::header);
    return client.send(builder.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Returns the schema's id. */
  public int register(String subject, Map<String, ?> body) throws Exception {
    return check(
            "POST /subjects/" + subject + "/versions " + JSON.writeValueAsString(body), "has {}")
        .get("id")
        .asInt();
  }

  void checkAll(String lines) throws Exception {
    for (String line : lines.lines().toList()) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String[] sides = line.split(" => ");
        check(sides[0], sides[1]);
      }
    }
  }

  public JsonNode check(String request, String expected) throws Exception {
    HttpResponse<String> response = send(request);
    String context = "%.200s returned %s".formatted(request, response.body());
    assertEquals(
        context,
        List.of("application/vnd.schemaregistry.v1+json"),
        response.headers().allValues("Content-Type"));
    JsonNode body = JSON.readTree(response.body());
    String[] words = expected.split(" ", 3);
    boolean isError = words[0].equals("error");
    assertEquals(context, isError ? words[1].substring(0, 3) : "200", "" + response.statusCode());
    if (isError) {
      assertEquals(context, words[1], body.get("error_code").toString());
      assertTrue(
          context, body.get("message").asText().contains(words.length == 3 ? words[2] : " "));
    } else if (words[0].equals("has")) {
      JSON.readTree(words[1])
          .properties()
          .forEach(field -> assertEquals(context, field.getValue(), body.get(field.getKey())));
    } else {
      assertEquals(context, JSON.readTree(expected), body);
    }
    return body;
  }
}
