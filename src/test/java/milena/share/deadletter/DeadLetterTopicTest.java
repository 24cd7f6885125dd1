package milena.share.deadletter;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class DeadLetterTopicTest extends JUnitSuite {
  @Test
  public void theFirstRuleThatATopicBreaksIsNamed() {
    Map.of(
            new DeadLetterTopic("", false, false, true, ""), "turned off",
            new DeadLetterTopic("__x", true, true, true, ""), "internal",
            new DeadLetterTopic("x", true, false, true, "dlq."), "group.enable",
            new DeadLetterTopic("x", false, false, false, "dlq."), "auto.create",
            new DeadLetterTopic("x", false, false, true, "dlq."), "prefix",
            new DeadLetterTopic("x", true, true, true, "dlq."), "prefix",
            new DeadLetterTopic("jobs", true, true, true, ""), "source topic")
        .forEach(
            (topic, words) ->
                assertTrue(
                    topic.toString(), topic.rejection("jobs").orElseThrow().contains(words)));
  }

  @Test
  public void aTopicAgreesOrIsCreated() {
    assertEquals(
        Optional.empty(), new DeadLetterTopic("dlq.x", true, true, false, "dlq.").rejection("a"));
    assertEquals(Optional.empty(), new DeadLetterTopic("x", false, false, true, "").rejection("a"));
  }
}
