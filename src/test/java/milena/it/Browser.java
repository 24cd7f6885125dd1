package milena.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A page in Chromium, driven by its DevTools protocol. */
final class Browser implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ADDRESS = "DevTools listening on ";

  private final Process process;
  private final WebSocket socket;
  private final AtomicInteger lastId = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();
  private final List<String> complaints = new CopyOnWriteArrayList<>();

  /**
   * Starts Chromium.
   *
   * @param profile an empty folder
   */
  Browser(Path profile) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "chromium",
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--window-size=1280,800",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // without it, Chromium doesn't start as root
    }
    command.add("about:blank");
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    socket =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(pageAddress(), new Answers())
            .get(20, TimeUnit.SECONDS);
    call("Runtime.enable", Map.of());
    call("Log.enable", Map.of());
    call("Page.enable", Map.of());
  }

  private URI pageAddress() throws IOException, InterruptedException {
    BufferedReader output = process.inputReader();
    String line = output.readLine();
    while (line != null && !line.startsWith(ADDRESS)) {
      line = output.readLine();
    }
    if (line == null) {
      throw new IOException("Chromium has ended");
    }
    URI browser = URI.create(line.substring(ADDRESS.length()));
    JsonNode pages =
        JSON.readTree(
            HttpClient.newHttpClient()
                .send(
                    HttpRequest.newBuilder(
                            URI.create("http://" + browser.getRawAuthority() + "/json/list"))
                        .build(),
                    BodyHandlers.ofString())
                .body());
    for (JsonNode page : pages) {
      if (page.path("type").asText().equals("page")) {
        return URI.create(page.path("webSocketDebuggerUrl").asText());
      }
    }
    throw new IOException("Chromium has no page: " + pages);
  }

  private JsonNode call(String method, Map<String, ?> parameters) throws Exception {
    int id = lastId.incrementAndGet();
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    calls.put(id, answer);
    socket.sendText(
        JSON.writeValueAsString(Map.of("id", id, "method", method, "params", parameters)), true);
    return answer.get(20, TimeUnit.SECONDS);
  }

  void open(String address) throws Exception {
    call("Page.navigate", Map.of("url", address));
  }

  void resize(int width, int height) throws Exception {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", true));
  }

  /** The value of a JavaScript expression. */
  JsonNode value(String expression) throws Exception {
    JsonNode answer =
        call(
            "Runtime.evaluate",
            Map.of(
                "expression",
                expression,
                "returnByValue",
                true,
                "awaitPromise",
                true,
                "userGesture",
                true));
    if (answer.path("result").has("exceptionDetails")) {
      throw new AssertionError(expression + ": " + answer);
    }
    return answer.path("result").path("result").path("value");
  }

  /** Waits until the page shows this text. */
  void awaitText(String text) throws Exception {
    await("document.body?.innerText.includes(" + JSON.writeValueAsString(text) + ")");
  }

  /** Waits until a JavaScript expression is true. */
  void await(String condition) throws Exception {
    try {
      Await.until(condition, () -> value("!!(" + condition + ")").asBoolean());
    } catch (AssertionError e) {
      throw new AssertionError(value("document.body?.innerText").asText() + "\n" + complaints, e);
    }
  }

  /** Waits for a field, and types into it as a person would. */
  void type(String selector, String text) throws Exception {
    await(element(selector));
    value(element(selector) + ".focus()");
    value(element(selector) + ".select()");
    call("Input.insertText", Map.of("text", text));
  }

  /** Waits for an element, and clicks it. */
  void click(String selector) throws Exception {
    await(element(selector));
    value(element(selector) + ".click()");
  }

  private static String element(String selector) throws IOException {
    return "document.querySelector(" + JSON.writeValueAsString(selector) + ")";
  }

  /** Errors of scripts, and what the page's policy forbade. */
  List<String> complaints() {
    return List.copyOf(complaints);
  }

  @Override
  public void close() {
    socket.abort();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }

  private final class Answers implements WebSocket.Listener {
    private final StringBuilder message = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
      message.append(part);
      if (isLast) {
        receive(message.toString());
        message.setLength(0);
      }
      from.request(1);
      return null;
    }

    private void receive(String text) {
      JsonNode received;
      try {
        received = JSON.readTree(text);
      } catch (IOException e) {
        throw new AssertionError(text, e);
      }
      CompletableFuture<JsonNode> call = calls.remove(received.path("id").asInt(-1));
      if (call != null) {
        call.complete(received);
        return;
      }
      JsonNode entry = received.path("params").path("entry");
      boolean isComplaint =
          received.path("method").asText().equals("Runtime.exceptionThrown")
              || entry.path("level").asText().equals("error")
                  && !entry.path("source").asText().equals("network");
      if (isComplaint) {
        complaints.add(text);
      }
    }
  }
}
