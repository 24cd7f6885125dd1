package milena.metadata;

import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;

/**
 * Holds a user's SCRAM credentials: salt, stored key, server key and iterations. The password can't
 * be recovered from them, but they are secrets too.
 *
 * @param text in Kafka's format
 */
public record ScramKeys(String text) {

  public static ScramKeys of(ScramCredential credential) {
    return new ScramKeys(ScramCredentialUtils.credentialToString(credential));
  }

  public ScramCredential credential() {
    return ScramCredentialUtils.credentialFromString(text);
  }

  @Override
  public String toString() {
    return "ScramKeys[hidden]";
  }
}
