package milena.metadata;

import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Lets applications authenticate as a user without the user's password. The token's own password
 * isn't stored: {@link milena.access.TokenPasswords} derives it from the id.
 *
 * @param owner the user, like the other principals as {@code User:name}
 * @param requester the principal that requested the token
 * @param renewers the principals that may renew and expire it, besides the owner
 * @param expiryMs when it expires unless it is renewed
 * @param maxMs when it expires at the latest
 */
public record DelegationToken(
    String id,
    String owner,
    String requester,
    List<String> renewers,
    long issuedMs,
    long expiryMs,
    long maxMs) {
  public DelegationToken {
    renewers = List.copyOf(renewers);
  }

  public boolean isExpired(long nowMs) {
    return expiryMs < nowMs;
  }

  /** Reads a token's owner, requester or renewer. */
  public static KafkaPrincipal principal(String text) {
    String[] typeAndName = text.split(":", 2);
    return new KafkaPrincipal(typeAndName[0], typeAndName[1]);
  }

  /** Whether this principal may prolong and end the token. */
  public boolean isManagedBy(String principal) {
    return owner.equals(principal) || renewers.contains(principal);
  }

  /** The same token with another expiry time. */
  public DelegationToken until(long newExpiryMs) {
    return new DelegationToken(id, owner, requester, renewers, issuedMs, newExpiryMs, maxMs);
  }
}
