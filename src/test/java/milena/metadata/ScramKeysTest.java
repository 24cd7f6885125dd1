package milena.metadata;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import org.apache.kafka.common.security.scram.ScramCredential;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ScramKeysTest extends JUnitSuite {
  /** As earlier releases stored it. */
  private static final String STORED = "salt=+/8=,stored_key=AQID,server_key=BA==,iterations=4096";

  private static final ScramCredential CREDENTIAL =
      new ScramCredential(new byte[] {-5, -1}, new byte[] {1, 2, 3}, new byte[] {4}, 4096);

  @Test
  public void theStoredFormStays() {
    assertEquals(STORED, ScramKeys.of(CREDENTIAL).text());

    ScramCredential read = new ScramKeys(STORED).credential();
    assertArrayEquals(CREDENTIAL.salt(), read.salt());
    assertArrayEquals(CREDENTIAL.storedKey(), read.storedKey());
    assertArrayEquals(CREDENTIAL.serverKey(), read.serverKey());
    assertEquals(CREDENTIAL.iterations(), read.iterations());
  }

  @Test
  public void anErrorShowsNoKeys() {
    ScramKeys cut = new ScramKeys(STORED.substring(0, 30));
    String message =
        Assert.assertThrows(IllegalArgumentException.class, cut::credential).getMessage();
    assertFalse(message, message.contains("AQID"));
  }
}
