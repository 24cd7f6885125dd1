package milena.kafka.api.changes;

import static org.junit.Assert.assertEquals;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ChangesTest extends JUnitSuite {
  @Test
  public void oneRequestCannotFloodTheLog() {
    Changes changes = new Changes();
    for (int i = 0; i < 8_000; i++) {
      changes.add(Errors.NONE.code(), "deleted the group g%d", i);
      changes.add(Errors.GROUP_ID_NOT_FOUND.code(), "deleted the group h%d", i);
    }
    List<String> lines = changes.lines();
    assertEquals(
        List.of("deleted the group g99", "made 7900 more changes in the same request"),
        lines.subList(Changes.LINES_MAX - 1, lines.size()));
  }
}
