package milena.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/**
 * Derives the passwords of delegation tokens from the cluster's secret, so that none is stored.
 * Thread-safe.
 */
public final class TokenPasswords {
  private final KeyedHash hash;

  private TokenPasswords(String secret) {
    this.hash = new KeyedHash(secret.getBytes(StandardCharsets.UTF_8));
  }

  /** Empty if the secret is: there are no delegation tokens then. */
  public static Optional<TokenPasswords> of(Password secret) {
    return secret.value().isEmpty()
        ? Optional.empty()
        : Optional.of(new TokenPasswords(secret.value()));
  }

  public byte[] of(String tokenId) {
    return hash.of(tokenId);
  }

  /** Finds the token with this password. Takes microseconds for each token. */
  public Optional<String> find(Collection<String> tokenIds, byte[] password) {
    return tokenIds.stream().filter(id -> MessageDigest.isEqual(of(id), password)).findFirst();
  }
}
