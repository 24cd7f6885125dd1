package milena.node.storage;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;

import java.nio.file.Path;
import java.util.Optional;
import milena.metadata.ClusterImage;
import milena.metadata.decision.FeatureLevels;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Reads what {@code kafka-storage format --add-scram 'SCRAM-SHA-256=[name=ann,password=secret]'}
 * has left.
 */
public class FormattedDirectoryTest extends JUnitSuite {

  @Test
  public void kafka43WritesAFileOfItsOwn() throws Exception {
    assertFounds("formatted-4.3.1", 30, 1);
  }

  @Test
  public void kafka44WritesTheFirstSnapshot() throws Exception {
    assertFounds("formatted-4.4.0", 33, 2);
  }

  private void assertFounds(String directory, int metadataVersion, int shareVersion)
      throws Exception {
    FormattedDirectory formatted =
        FormattedDirectory.read(Path.of(getClass().getResource(directory).toURI())).orElseThrow();
    ClusterImage image = ClusterImage.EMPTY.applyAll(formatted.founding());
    assertEquals(metadataVersion, FeatureLevels.metadataVersion(image));
    assertEquals(shareVersion, FeatureLevels.groupProtocol(image, FeatureLevels.SHARE_VERSION));
    assertEquals(Optional.empty(), formatted.otherLevels());
    ScramCredential ann =
        image.security().scramKeys("ann").get(ScramMechanism.SCRAM_SHA_256).credential();
    ScramFormatter formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
    byte[] salted = formatter.saltedPassword("secret", ann.salt(), ann.iterations());
    assertArrayEquals(formatter.serverKey(salted), ann.serverKey());
  }
}
