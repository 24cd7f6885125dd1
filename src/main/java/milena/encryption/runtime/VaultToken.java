package milena.encryption.runtime;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import milena.common.Amounts;

/**
 * Describes the lifetime of a Vault token.
 *
 * @param leftMs until it expires; 0 if it never does
 * @param grantedMs the TTL with which it was created
 */
record VaultToken(long leftMs, long grantedMs) {
  /** Also stands for a token that works, but may not look itself up. */
  static final VaultToken LASTING = new VaultToken(0, 0);

  private static final long WARNING_MS_MAX = TimeUnit.DAYS.toMillis(7);
  private static final long CHECK_MS_MAX = 60_000;

  boolean needsRenewal() {
    return leftMs > 0 && leftMs < grantedMs / 3 * 2;
  }

  /** A token that Vault still renews never gets this close to its end. */
  Optional<String> warning() {
    return leftMs > 0 && leftMs <= Math.min(WARNING_MS_MAX, grantedMs / 3)
        ? Optional.of(
            "the Vault token expires within %s and can't be renewed"
                .formatted(Amounts.time(Math.min(WARNING_MS_MAX, grantedMs / 3))))
        : Optional.empty();
  }

  long nextCheckMs() {
    return leftMs > 0 ? Math.min(CHECK_MS_MAX, grantedMs / 10) : CHECK_MS_MAX;
  }
}
