package milena.it.registry;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.testkit.DisposableBroker;
import milena.testkit.junit4.MilenaRule;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Checks the routes, parameters and errors of the REST API. */
public class RegistryApiIT extends JUnitSuite {
  private static final String ORIGIN = "https://ui.example";
  private static final String QUERY =
      "POST /compatibility/subjects/none/versions {\"schema\":\"\\\"int\\\"\"}";

  @ClassRule
  public static final MilenaRule BROKER =
      new MilenaRule().schemas().config("milena.rest.origins", ORIGIN);

  private final RegistryCalls registry = new RegistryCalls(BROKER.schemaRegistryUrl());

  @Test
  public void everyRouteRespondsAsClientsExpect() throws Exception {
    registry.checkAll(Files.readString(Path.of(getClass().getResource("routes.txt").toURI())));
  }

  @Test
  public void onlyJsonMediaTypesAreAccepted() throws Exception {
    for (String type :
        List.of(
            "vnd.schemaregistry.v1+json",
            "vnd.schemaregistry+json",
            "JSON; charset=utf-8",
            "octet-stream")) {
      registry.with("Content-Type", "application/" + type).check(QUERY, "has {}");
    }
    registry.with("Content-Type", "text/plain").check(QUERY, "error 415");
  }

  @Test
  public void hugeAndDeepBodiesAreRejected() throws Exception {
    registry.check(QUERY + " ".repeat(1 << 20), "error 413");
    registry.check("PUT /config " + "[".repeat(100_000), "error 400");
    String nearlyTooLarge =
        "{\\\"type\\\":\\\"int\\\",\\\"x\\\":\\\"" + "x".repeat((1 << 20) - 50) + "\\\"}";
    registry.check(
        "POST /subjects/large/versions {\"schema\":\"" + nearlyTooLarge + "\"}", "error 42209");
  }

  @Test
  public void onlyListedWebPagesGetResponses() throws Exception {
    registry.with("Origin", "https://other.example").check("GET /subjects", "error 403");
    for (String request : List.of("OPTIONS /subjects", "GET /")) {
      var response = registry.with("Origin", ORIGIN).send(request);
      assertEquals(200, response.statusCode());
      assertEquals(List.of(ORIGIN), response.headers().allValues("Access-Control-Allow-Origin"));
    }
  }

  @Test
  public void aTakenPortOrAnUnknownListenerFailsTheStart() {
    Map.of(
            "milena.rest.listener",
            URI.create(registry.url()).getAuthority(),
            "milena.rest.secured-as",
            "CONTROLLER")
        .forEach(
            (name, value) -> {
              var plan = DisposableBroker.with().schemas().config(name, value);
              String message =
                  Assert.assertThrows(RuntimeException.class, plan::start).getMessage();
              assertTrue(message, message.contains(name));
            });
  }
}
