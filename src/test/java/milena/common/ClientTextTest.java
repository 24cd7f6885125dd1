package milena.common;

import static org.junit.Assert.assertEquals;

import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ClientTextTest extends JUnitSuite {
  @Test
  public void controlCharactersAreSpelledOut() {
    String text = "a\r\n\tb" + (char) 0x1b + "[31m" + (char) 0x9b + (char) 0x2028 + (char) 0x202e;
    String shown = "a\\r\\n\\tb\\u001b[31m\\u009b\\u2028\\u202e";
    assertEquals(shown, ClientText.escaped(text));
    assertEquals(shown, ClientText.escaped(shown));
  }

  @Test
  public void otherTextStays() {
    String text = "CN=Müller\\, 注文 😀";
    assertEquals(text, ClientText.escaped(text));
  }
}
