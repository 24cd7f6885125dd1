package milena.node.settings;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.common.StartFailure;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.SecurityImage;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The users of a new cluster, as {@code kafka-storage format --add-scram} takes them. */
public class InitialUsersTest extends JUnitSuite {

  @Test
  public void passwordsBecomeKeysThatFitThem() throws Exception {
    List<ScramKeysSet> users =
        InitialUsers.parse(
            "SCRAM-SHA-256=[name=a,password=p=q]; SCRAM-SHA-512=[name=b,iterations=8192,"
                + "salt=\"MWx2NHBkbnc0ZndxN25vdGN4bTB5eTFrN3E=\",password=x]");
    assertEquals(
        List.of("a", "b", SecurityImage.NOBODY), users.stream().map(ScramKeysSet::user).toList());
    assertEquals(8192, users.get(1).keys().credential().iterations());
    ScramCredential first = users.get(0).keys().credential();
    ScramFormatter formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
    byte[] salted = formatter.saltedPassword("p=q", first.salt(), 4096);
    assertArrayEquals(first.serverKey(), formatter.serverKey(salted));
    assertEquals(List.of(), InitialUsers.parse(""));
  }

  @Test
  public void mistakesAreToldWithoutSecrets() {
    for (String wrong :
        List.of(
            "hush",
            "SCRAM-MD5=[name=a,password=hush]",
            "SCRAM-SHA-256=[password=hush]",
            "SCRAM-SHA-256=[name=a]",
            "SCRAM-SHA-256=[name=a,hush]",
            "SCRAM-SHA-256=[name=a,password=hush,iterations=1]",
            "SCRAM-SHA-256=[name=a,password=hush,salt=*hush*]",
            "SCRAM-SHA-256=[name=a,password=hush,colour=red]",
            "SCRAM-SHA-256=[name=a,saltedpassword=hush]")) {
      StartFailure rejection =
          Assert.assertThrows(StartFailure.class, () -> InitialUsers.parse(wrong));
      assertTrue(rejection.getMessage(), rejection.getMessage().startsWith(InitialUsers.SETTING));
      assertFalse(rejection.getMessage(), rejection.getMessage().contains("hush"));
    }
  }
}
