package milena.share.letters;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LetterTopicTest extends JUnitSuite {
  @Test
  public void theFirstRuleThatATopicBreaksIsNamed() {
    Map.of(
            new LetterTopic("", false, false, true, ""), "turned off",
            new LetterTopic("__x", true, true, true, ""), "internal",
            new LetterTopic("x", true, false, true, "dlq."), "group.enable",
            new LetterTopic("x", false, false, false, "dlq."), "auto.create",
            new LetterTopic("x", false, false, true, "dlq."), "prefix",
            new LetterTopic("x", true, true, true, "dlq."), "prefix",
            new LetterTopic("jobs", true, true, true, ""), "own topic")
        .forEach(
            (topic, words) ->
                assertTrue(topic.toString(), topic.refusal("jobs").orElseThrow().contains(words)));
  }

  @Test
  public void aTopicAgreesOrIsCreated() {
    assertEquals(
        Optional.empty(), new LetterTopic("dlq.x", true, true, false, "dlq.").refusal("a"));
    assertEquals(Optional.empty(), new LetterTopic("x", false, false, true, "").refusal("a"));
  }
}
