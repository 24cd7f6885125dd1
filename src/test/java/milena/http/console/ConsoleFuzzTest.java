package milena.http.console;

import static org.junit.Assert.assertNotEquals;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.http.HttpRequest;
import milena.http.Peer;
import milena.schemas.http.SchemasPage;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Whatever a browser asks or sends, the console doesn't fail. */
public class ConsoleFuzzTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private final FakeCluster cluster = new FakeCluster();
  private final Console console =
      new Console(
          1,
          true,
          cluster,
          user -> cluster,
          FakeCluster.openGate(),
          Map.of(
              "topic/schemas",
              (access, self, query) -> SchemasPage.of(access, cluster.schemas(), query)));

  public ConsoleFuzzTest() {
    cluster.create("t", 1, 1);
    for (int i = 0; i < 10; i++) {
      cluster.append("t", i % 2, 1_000 + i, "k" + i, "v" + i);
    }
  }

  @Test
  public void queries() {
    Map.of(
            "topics",
            List.of("page=1&q=t u&sort=partitions&desc=true&internal=true"),
            "topic/schemas",
            List.of("subject=t-value&version=2&base=1"),
            "topic",
            List.of("page=1&problems=true"),
            "topic/records",
            List.of(
                "partition=0&from=2&limit=3&key=k2&text=v",
                "from=oldest&limit=2&next=0:1,1:2",
                "key_format=long&key=17&value_format=hex&after=0.1-1.2&next=1.3-r0",
                "from=time&time=1003",
                "from=offset&offset=3&partition=1"))
        .forEach(
            (request, queries) ->
                new Fuzzer(seeds.random(), 1_000)
                    .text(queries, query -> ask("GET", request, query, "")));
  }

  @Test
  public void bodies() {
    Map.of(
            "topics", "{'name':'u','partitions':2,'replicas':1,'settings':{'retention.ms':'1'}}",
            "topic/records",
                "{'partition':1,'key':'k','value':'v','headers':[{'name':'a','value':'b'}]}",
            "group/plan", "{'topic':'t','to':'time','time':1003}",
            "group/reset", "{'moves':[{'topic':'t','partition':0,'to':3}]}")
        .forEach(
            (request, body) ->
                new Fuzzer(seeds.random(), 500)
                    .text(
                        List.of(body.replace('\'', '"')), json -> ask("POST", request, "", json)));
  }

  private void ask(String method, String question, String query, String body) {
    Map<String, List<String>> parameters = new HashMap<>(Map.of("name", List.of("t")));
    for (String pair : query.split("&")) {
      int equals = Math.max(0, pair.indexOf('='));
      parameters.put(
          pair.substring(0, equals), List.of(pair.substring(equals).replaceFirst("=", "")));
    }
    var request =
        new HttpRequest(
            method,
            "/api/" + question,
            "/api/" + question,
            parameters,
            new DefaultHttpHeaders().add("Host", "localhost").add("Origin", "http://localhost"),
            body.getBytes(StandardCharsets.UTF_8),
            Peer.at(InetAddress.getLoopbackAddress()));
    int status = console.respond(request).toCompletableFuture().join().status();
    assertNotEquals(question, 500, status);
    assertNotEquals(question, 403, status);
  }
}
