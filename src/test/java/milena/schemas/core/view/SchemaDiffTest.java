package milena.schemas.core.view;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The layout of schemas, and the differences between versions. */
public class SchemaDiffTest extends JUnitSuite {
  @Test
  public void anAppendedFieldIsOneLine() {
    assertEquals(
        List.of(
            " {",
            "   \"fields\": [",
            "     {\"default\":1.50},",
            "+    {\"name\":\"b\"}",
            "   ]",
            " }"),
        SchemaDiff.between(
            SchemaLayout.lines("{\"fields\":[{\"default\":1.50}]}"),
            SchemaLayout.lines("{\"fields\":[{\"default\":1.50},{\"name\":\"b\"}]}")));
  }

  @Test
  public void linesBetweenTwoChangesAreKept() {
    assertEquals(
        List.of(" a", "-b", "+x", " c", "-d", " e"),
        SchemaDiff.between(SchemaLayout.lines("a\nb\nc\nd\ne"), SchemaLayout.lines("a\nx\nc\ne")));
  }

  @Test
  public void aHugeChangeReplacesAllLines() {
    List<String> older = IntStream.range(0, 50_000).mapToObj(Integer::toString).toList();
    List<String> newer = new ArrayList<>(older);
    Collections.reverse(newer);
    assertEquals(100_000, SchemaDiff.between(older, newer).size());
  }
}
