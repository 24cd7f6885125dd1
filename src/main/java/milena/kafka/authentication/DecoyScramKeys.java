package milena.kafka.authentication;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Map;
import milena.access.KeyedHash;
import milena.metadata.ClusterImage;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityImage;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Derives SCRAM keys for unknown users, so that clients can't discover which users exist. A name
 * gets the same keys from every broker, because they are derived from random keys that the cluster
 * stores for {@link SecurityImage#NOBODY}.
 */
public final class DecoyScramKeys {
  /** The default of {@code kafka-configs}. */
  static final int ITERATIONS = 4096;

  private static final ScramMechanism STORED = ScramMechanism.SCRAM_SHA_512;
  private static final int SALT_BITS = 130;

  private DecoyScramKeys() {}

  /** New keys for {@link SecurityImage#NOBODY}. */
  public static Map<ScramMechanism, ScramKeys> random() {
    try {
      ScramFormatter formatter = new ScramFormatter(STORED);
      String password = formatter.secureRandomString();
      return Map.of(STORED, ScramKeys.of(formatter.generateCredential(password, ITERATIONS)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  static ScramCredential of(ClusterImage image, ScramMechanism mechanism, String user) {
    // Clusters that have never changed a user have no such keys yet. Outsiders don't know their id.
    ScramKeys stored = image.security().scramKeys(SecurityImage.NOBODY).get(STORED);
    String secret = stored == null ? image.clusterId().orElse("") : stored.text();
    KeyedHash hash = new KeyedHash(("made up " + secret).getBytes(StandardCharsets.UTF_8));
    byte[] salt =
        new BigInteger(1, hash.of(mechanism + " salt " + user))
            .mod(BigInteger.ONE.shiftLeft(SALT_BITS))
            .toString(Character.MAX_RADIX)
            .getBytes(StandardCharsets.UTF_8);
    int keyBytes = mechanism == ScramMechanism.SCRAM_SHA_512 ? 64 : 32;
    byte[] key = Arrays.copyOf(hash.of(mechanism + " key " + user), keyBytes);
    return new ScramCredential(salt, key, key, ITERATIONS);
  }
}
