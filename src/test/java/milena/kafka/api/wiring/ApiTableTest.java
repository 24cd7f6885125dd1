package milena.kafka.api.wiring;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ApiSpec;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ApiTableTest extends JUnitSuite {
  private static final Api<ApiMessage> HEARTBEAT = api(ApiKeys.HEARTBEAT);

  private static Api<ApiMessage> api(ApiKeys key) {
    return Api.forAll(ApiSpec.of(key), (context, request) -> new CompletableFuture<>());
  }

  private static String rejection(Set<ApiKeys> announced, List<List<Api<?>>> subjects) {
    return Assert.assertThrows(
            IllegalArgumentException.class, () -> new ApiTable(announced, subjects, null))
        .getMessage();
  }

  @Test
  public void whatWasAnnouncedNeedsExactlyOneHandler() {
    assertEquals(
        "No handler for FETCH",
        rejection(Set.of(ApiKeys.FETCH, ApiKeys.HEARTBEAT), List.of(List.of(HEARTBEAT))));
    assertEquals(
        "Two handlers for HEARTBEAT",
        rejection(Set.of(ApiKeys.HEARTBEAT), List.of(List.of(HEARTBEAT), List.of(HEARTBEAT))));
  }

  @Test
  public void whatWasNotAnnouncedIsNotServed() {
    ApiRegistry served =
        new ApiTable(
                Set.of(ApiKeys.HEARTBEAT), List.of(List.of(HEARTBEAT, api(ApiKeys.FETCH))), null)
            .unchecked();
    Assert.assertNotNull(served.find(ApiKeys.HEARTBEAT));
    Assert.assertNull(served.find(ApiKeys.FETCH));
  }
}
