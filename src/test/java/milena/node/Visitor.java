package milena.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static milena.node.PlantedCluster.BROKER_ID;
import static milena.node.PlantedCluster.GUESSED_GROUP;
import static milena.node.PlantedCluster.GUESSED_TOPIC;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import milena.it.fixture.Await;

/**
 * Sends HTTP requests to every path that a node serves.
 *
 * @param authorization the header's value
 */
record Visitor(String name, String scheme, HttpClient client, Optional<String> authorization) {
  /** The bodies of all changes, with apostrophes for quotes. */
  private static final List<String> BODIES =
      Stream.of(
              "{'name':'intruded','value':'v','confirm':'%1$s','to':'latest','moves':[{'topic':'%1$s','partition':0,'to':1}]}",
              "{'retention.ms':'123456789'}",
              "{'log.retention.ms':'123456789'}",
              "{'compatibility':'NONE'}",
              "{'mode':'READONLY'}",
              "{'schema':'\\'long\\''}")
          .map(each -> each.formatted(GUESSED_TOPIC).replace('\'', '"'))
          .toList();

  private static final Map<String, String> VARIABLES =
      Map.of("{subject}", GUESSED_TOPIC + "-value", "{version}", "1", "{id}", "1");

  /**
   * @param status 0 if the connection has failed
   */
  record Visit(String request, int status, String response) {}

  Visitor(String name, String scheme, SSLContext tls, Optional<String> authorization) {
    this(
        name,
        scheme,
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build(),
        authorization);
  }

  List<Visit> readAll(int port, List<String> paths) throws InterruptedException {
    List<Visit> visits = new ArrayList<>();
    for (String path : paths) {
      visits.add(send(port, "GET", target(path), ""));
      if (!path.startsWith("/api/")) {
        visits.add(send(port, "GET", target(path) + "&totals=true&permanently=true", ""));
      }
    }
    return visits;
  }

  List<Visit> changeAll(int port, List<String> paths) throws InterruptedException {
    List<Visit> visits = new ArrayList<>();
    for (String path : paths) {
      if (!path.startsWith("/api/live/")) {
        for (String body : BODIES) {
          visits.add(send(port, "POST", target(path), body));
        }
        visits.add(send(port, "PUT", target(path), BODIES.get(path.contains("mode") ? 4 : 3)));
        visits.add(send(port, "DELETE", target(path), ""));
      }
    }
    return visits;
  }

  private static String target(String path) {
    String filled = path;
    for (var variable : VARIABLES.entrySet()) {
      filled = filled.replace(variable.getKey(), variable.getValue());
    }
    Object name =
        path.contains("group")
            ? GUESSED_GROUP
            : path.contains("broker") ? BROKER_ID : GUESSED_TOPIC;
    return "%s?name=%s&subject=%s-value&confirm=true&partitions=true"
        .formatted(filled.replaceAll("[{}]", ""), name, GUESSED_TOPIC);
  }

  Visit send(int port, String method, String target, String body) throws InterruptedException {
    String origin = scheme + "://127.0.0.1:" + port;
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(origin + target))
            .timeout(Await.LIMIT)
            .method(method, BodyPublishers.ofString(body));
    if (target.startsWith("/api/")) {
      request.header("Origin", origin);
    }
    authorization.ifPresent(value -> request.header("Authorization", value));
    String description = "%s: %s %s%s %s".formatted(name, method, origin, target, body);
    try {
      HttpResponse<InputStream> response =
          client.send(request.build(), BodyHandlers.ofInputStream());
      return new Visit(description, response.statusCode(), text(response));
    } catch (IOException e) {
      return new Visit(description, 0, e.toString());
    }
  }

  /** Of a live page, the first event that has the page or an error. */
  private static String text(HttpResponse<InputStream> response) throws IOException {
    try (InputStream body = response.body()) {
      if (!response.headers().allValues("Content-Type").contains("text/event-stream")) {
        return new String(body.readAllBytes(), UTF_8);
      }
      return new BufferedReader(new InputStreamReader(body, UTF_8))
          .lines()
          .filter(line -> line.contains("\"page\":") || line.contains("\"error\":"))
          .findFirst()
          .orElse("");
    }
  }
}
