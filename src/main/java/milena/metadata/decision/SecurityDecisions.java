package milena.metadata.decision;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.AddressRange;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.DelegationToken;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityEvent.ScramKeysRemoved;
import milena.metadata.SecurityEvent.ScramKeysSet;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Decides changes of ACLs, users, quotas and delegation tokens. Their values have been checked
 * before.
 */
public final class SecurityDecisions {
  /** The most delegation tokens that are removed at once. */
  public static final int EXPIRED_MAX = 1000;

  /**
   * The most delegation tokens of one owner: every user may create some, and all nodes keep them.
   */
  static final int TOKENS_MAX = 10_000;

  /** The most characters of all renewers of a delegation token. */
  static final int RENEWERS_MAX = 4_000;

  /** After so many matches, a filter no longer lists the ACLs that an earlier one has deleted. */
  static final int MAX_REPEATED_MATCHES = 10_000;

  private SecurityDecisions() {}

  /** New keys of a user, and mechanisms that the user can't use any longer. */
  public record UserChange(
      String user, Map<ScramMechanism, ScramKeys> keys, Set<ScramMechanism> removed) {
    public UserChange {
      keys = Map.copyOf(keys);
      removed = Set.copyOf(removed);
    }
  }

  /**
   * New limits of an entity, and limits that are removed.
   *
   * @param entity the names by type; null is the default of a type
   */
  public record QuotaChange(
      Map<String, String> entity, Map<String, Double> limits, Set<String> removed) {
    public QuotaChange {
      limits = Map.copyOf(limits);
      removed = Set.copyOf(removed);
    }
  }

  /** Whether a new ACL may have this host. One that names no address would deny nobody. */
  public static Outcome checkHost(ClusterImage image, String host) {
    return host.isEmpty()
            || host.equals("*")
            || AddressRange.isMeant(host)
            || AddressRange.ofHost(host).isPresent()
        ? checkCopiedHost(image, host)
        : Outcome.of(
            Errors.INVALID_REQUEST,
            "The host %s is not an IP address, so the ACL would match no client. Write an address such as 10.0.0.7, a range, or *."
                .formatted(host));
  }

  /** Whether an ACL of another cluster may have this host. Kafka stores any text. */
  static Outcome checkCopiedHost(ClusterImage image, String host) {
    if (host.isEmpty()) {
      return Outcome.of(Errors.INVALID_REQUEST, "The host is empty: write * for all hosts.");
    } else if (!AddressRange.isMeant(host)) {
      return Outcome.SUCCESS;
    } else if (FeatureLevels.metadataVersion(image) < FeatureLevels.WITH_ADDRESS_RANGES) {
      return Outcome.of(
          Errors.UNSUPPORTED_VERSION,
          "Address ranges need metadata.version 4.4-IV1. When all nodes are upgraded, run"
              + " kafka-features.sh upgrade --release-version 4.4.");
    }
    return AddressRange.parse(host).isPresent()
        ? Outcome.SUCCESS
        : Outcome.of(
            Errors.INVALID_REQUEST,
            "The host %s is not a valid address range, such as 10.0.0.0/8 or 2001:db8::/32."
                .formatted(host));
  }

  /** Adds ACLs that don't exist yet. */
  public static Proposal<Outcome> createAcls(ClusterImage image, List<AclBinding> rules) {
    MetadataDelta delta = new MetadataDelta(image);
    for (AclBinding rule : rules) {
      if (!delta.image().security().acls().contains(rule)) {
        delta.add(new SecurityEvent.AclCreated(rule));
      }
    }
    return delta.propose(Outcome.SUCCESS);
  }

  /** Removes the ACLs that each filter selects, and names them. */
  public static Proposal<List<List<AclBinding>>> deleteAcls(
      ClusterImage image, List<AclBindingFilter> filters) {
    MetadataDelta delta = new MetadataDelta(image);
    List<List<AclBinding>> deleted = new ArrayList<>();
    int listed = 0;
    for (AclBindingFilter filter : filters) {
      ClusterImage searched = listed < MAX_REPEATED_MATCHES ? image : delta.image();
      List<AclBinding> found = searched.security().acls().find(filter);
      for (AclBinding acl : found) {
        if (delta.image().security().acls().contains(acl)) {
          delta.add(new SecurityEvent.AclDeleted(acl));
        }
      }
      listed += found.size();
      deleted.add(found);
    }
    return delta.propose(deleted);
  }

  /** One result for each user, in order. A user gets all changes or none. */
  public static Proposal<List<Outcome>> alterUsers(ClusterImage image, List<UserChange> changes) {
    MetadataDelta delta = new MetadataDelta(image);
    return delta.proposeEach(
        changes,
        change -> {
          String user = change.user();
          if (!image.security().scramKeys(user).keySet().containsAll(change.removed())) {
            return Outcome.of(
                Errors.RESOURCE_NOT_FOUND,
                "The user %s has no credentials for this mechanism.".formatted(user));
          }
          change.removed().forEach(each -> delta.add(new ScramKeysRemoved(user, each)));
          change.keys().forEach((each, keys) -> delta.add(new ScramKeysSet(user, each, keys)));
          return Outcome.SUCCESS;
        });
  }

  /** Changes the limits of entities. */
  public static Proposal<Outcome> alterQuotas(ClusterImage image, List<QuotaChange> changes) {
    MetadataDelta delta = new MetadataDelta(image);
    for (QuotaChange change : changes) {
      ClientQuotaEntity entity = new ClientQuotaEntity(change.entity());
      Map<String, Double> old = delta.image().security().quota(entity);
      Map<String, Double> limits = new HashMap<>(old);
      limits.keySet().removeAll(change.removed());
      limits.putAll(change.limits());
      if (!limits.equals(old)) {
        delta.add(new SecurityEvent.QuotaReplaced(entity, limits));
      }
    }
    return delta.propose(Outcome.SUCCESS);
  }

  /** Adds a delegation token, and removes expired ones. */
  public static Proposal<Outcome> createToken(ClusterImage image, DelegationToken token) {
    if (token.renewers().stream().mapToInt(String::length).sum() > RENEWERS_MAX) {
      return Proposal.reply(
          Outcome.of(Errors.POLICY_VIOLATION, "The delegation token has too many renewers."));
    }
    MetadataDelta delta = new MetadataDelta(image);
    removeExpired(delta, token.issuedMs());
    long others =
        delta.image().security().tokens().values().stream()
            .filter(each -> each.owner().equals(token.owner()))
            .count();
    if (others >= TOKENS_MAX) {
      return delta.propose(
          Outcome.of(
              Errors.POLICY_VIOLATION,
              "%s has %d delegation tokens, and can have no more until one expires."
                  .formatted(token.owner(), others)));
    }
    delta.add(new SecurityEvent.TokenSet(token));
    return delta.propose(Outcome.SUCCESS);
  }

  /** Removes expired delegation tokens, up to {@link #EXPIRED_MAX}; returns how many. */
  public static Proposal<Integer> expireTokens(ClusterImage image, long nowMs) {
    MetadataDelta delta = new MetadataDelta(image);
    return delta.propose(removeExpired(delta, nowMs));
  }

  private static int removeExpired(MetadataDelta delta, long nowMs) {
    List<DelegationToken> expired =
        delta.image().security().tokens().values().stream()
            .filter(token -> token.isExpired(nowMs))
            .limit(EXPIRED_MAX)
            .toList();
    expired.forEach(token -> delta.add(new SecurityEvent.TokenRemoved(token.id())));
    return expired.size();
  }

  /**
   * Changes when a delegation token ends.
   *
   * @param expiryMs 0 to remove the token
   */
  public static Proposal<Outcome> endToken(ClusterImage image, String id, long expiryMs) {
    MetadataDelta delta = new MetadataDelta(image);
    DelegationToken token = image.security().tokens().get(id);
    if (token == null) {
      return delta.propose(Outcome.of(Errors.DELEGATION_TOKEN_NOT_FOUND));
    }
    delta.add(
        expiryMs == 0
            ? new SecurityEvent.TokenRemoved(id)
            : new SecurityEvent.TokenSet(token.until(expiryMs)));
    return delta.propose(Outcome.SUCCESS);
  }
}
