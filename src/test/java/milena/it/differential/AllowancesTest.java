package milena.it.differential;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import milena.it.fixture.TestBroker;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The differential test may allow only what the manual documents. */
public class AllowancesTest extends JUnitSuite {
  @Test
  public void everyAllowanceQuotesTheCompatibilityPage() throws IOException {
    String page =
        Files.readString(TestBroker.PROJECT.resolve("docs/reference/compatibility.md"))
            .replaceAll("\\s+", " ");
    assertEquals(
        List.of(),
        Allowances.ALL.stream()
            .map(Allowance::sentence)
            .filter(sentence -> !page.contains(sentence))
            .toList());
  }
}
