package milena.metadata.format;

import static org.junit.Assert.assertEquals;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import milena.metadata.MetadataEvent;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class EventKindsTest extends JUnitSuite {

  /** The controller could not commit an event that the table lacks. */
  @Test
  public void eachEventHasBytes() {
    Set<Class<?>> events =
        Arrays.stream(MetadataEvent.class.getPermittedSubclasses())
            .flatMap(subject -> Arrays.stream(subject.getPermittedSubclasses()))
            .collect(Collectors.toSet());
    assertEquals(
        events, EventKinds.ALL.stream().map(EventKinds.Kind::type).collect(Collectors.toSet()));
  }
}
