package milena.broker.controller;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import milena.common.ValidationConfig;
import milena.metadata.NewTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

public class ValidationSupportTest extends ControllerFixture {

  private void withBrokerLacking(Map<String, String> libraries) {
    missingLibraries = libraries;
    log.lead(1);
    started.receiveMessage(Duration.ofSeconds(30));
    announce(1, 1, 9093);
    heartbeat(register().brokerEpoch());
  }

  private Errors createWith(String check) {
    NewTopic topic =
        new NewTopic(check, 1, (short) -1, List.of(), Map.of(ValidationConfig.VALUE, check));
    return ask(
            Controller.TopicsCreated.class,
            replyTo -> new Controller.CreateTopics(List.of(topic), false, replyTo))
        .topics()
        .get(0)
        .outcome()
        .toError();
  }

  @Test
  public void aBrokerWithoutAnyFormatPreventsValidation() {
    withBrokerLacking(Map.of("AVRO", "a", "JSON", "j", "PROTOBUF", "p"));
    assertEquals(Errors.INVALID_CONFIG, createWith("id"));
  }

  @Test
  public void oneFormatIsEnoughExceptForPlainJson() {
    withBrokerLacking(Map.of("JSON", "j", "PROTOBUF", "p"));
    assertEquals(Errors.NONE, createWith("data"));
    assertEquals(Errors.INVALID_CONFIG, createWith("json"));
  }
}
