package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class TopicRecordTest extends JUnitSuite {
  @Test
  public void theReleasedComponentsAreUnchanged() {
    assertEquals(
        List.of("partition", "offset", "timestamp", "keyBytes", "valueBytes", "headers"),
        Stream.of(TopicRecord.class.getRecordComponents()).map(RecordComponent::getName).toList());
  }

  @Test
  public void theJsonSurvivesSerializationAndDoesNotAffectEquality() throws Exception {
    TopicRecord plain =
        new TopicRecord(
            0, 7, Instant.EPOCH, null, new byte[1], List.of(new TopicRecord.Header("a", null)));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(plain.withValueJson("{}"));
    }
    TopicRecord decoded =
        (TopicRecord)
            new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();

    assertEquals("{}", decoded.valueJson());
    assertNull(plain.valueJson());
    assertEquals(plain, decoded);
    assertEquals(decoded, plain);
  }
}
