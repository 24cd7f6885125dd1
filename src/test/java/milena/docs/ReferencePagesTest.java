package milena.docs;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Checks the generated tables of the reference pages against the code, or regenerates them. */
public class ReferencePagesTest extends JUnitSuite {
  private static final String REGENERATE = "docs.regenerate";

  @Test
  public void theSettingsReferenceIsUpToDate() throws Exception {
    check(Path.of("docs/settings.md"), SettingsTables.all());
  }

  @Test
  @Category(Slow.class)
  public void theMetricsReferenceIsUpToDate() throws Exception {
    check(Path.of("docs/reference/metrics.md"), MetricsTables.all());
  }

  private static void check(Path file, Map<String, String> tables) throws IOException {
    String actual = Files.readString(file);
    String expected = actual;
    for (Map.Entry<String, String> table : tables.entrySet()) {
      expected = withTable(expected, table.getKey(), table.getValue());
    }
    if (Boolean.getBoolean(REGENERATE)) {
      Files.writeString(file, expected);
      return;
    }
    List<String> missing =
        expected.lines().filter(line -> !actual.contains(line)).limit(5).toList();
    assertTrue(
        "%s is out of date. Regenerate it: mvn test -Dtest=ReferencePagesTest -D%s=true%n%s"
            .formatted(file, REGENERATE, String.join("\n", missing)),
        expected.lines().toList().equals(actual.lines().toList()));
  }

  private static String withTable(String page, String name, String table) {
    String marker = "<!-- generated: " + name + " -->";
    assertTrue("The page lacks " + marker, page.contains(marker));
    int from = page.indexOf(marker) + marker.length();
    int to = page.indexOf("<!-- end -->", from);
    return page.substring(0, from) + "\n\n" + table + "\n\n" + page.substring(to);
  }
}
