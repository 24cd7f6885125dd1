package milena.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class TextInputTest extends JUnitSuite {
  private static final String TEXT = "a=1\ncity=Zürich \uFFFD";

  @Test
  public void everyEncodingOfWindowsGivesTheSameText() throws IOException {
    String windows = TEXT.replace("\n", "\r\n");
    assertEquals(TEXT, TextInput.of(windows.getBytes(UTF_8), UTF_8).text());
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      assertEquals(TEXT, TextInput.of(("\uFEFF" + windows).getBytes(charset), ISO_8859_1).text());
    }
  }

  @Test
  public void utf16WithoutAMarkIsRejected() {
    for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
      byte[] bytes = "# comment\na=1".getBytes(charset);
      IOException failure =
          Assert.assertThrows(
              IOException.class, () -> TextInput.of(bytes, ISO_8859_1).properties());
      assertTrue(failure.getMessage(), failure.getMessage().endsWith("save the file as UTF-8"));
    }
  }

  @Test
  public void invalidBytesAreNamedWithTheirLineUnlessItIsAComment() throws IOException {
    IOException failure =
        Assert.assertThrows(
            IOException.class, () -> TextInput.of(TEXT.getBytes(ISO_8859_1), UTF_8).properties());
    assertTrue(failure.getMessage(), failure.getMessage().startsWith("line 2 is not valid UTF-8"));
    assertEquals(
        Map.of("a", "1"), TextInput.of("# Zürich\na=1".getBytes(ISO_8859_1), UTF_8).properties());
  }
}
