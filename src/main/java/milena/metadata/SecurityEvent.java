package milena.metadata;

import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.pcollections.HashTreePMap;

/** Records a change to ACLs, SCRAM users, quotas or delegation tokens. */
public sealed interface SecurityEvent extends MetadataEvent {

  /** The security metadata after this event. */
  SecurityImage applyTo(SecurityImage image);

  @Override
  default ClusterImage applyTo(ClusterImage image) {
    return image.withSecurity(applyTo(image.security()));
  }

  /** An ACL was added. */
  record AclCreated(AclBinding rule) implements SecurityEvent {
    @Override
    public SecurityImage applyTo(SecurityImage image) {
      return image.withAcls(image.acls().with(rule));
    }
  }

  /** An ACL was removed. */
  record AclDeleted(AclBinding rule) implements SecurityEvent {
    @Override
    public SecurityImage applyTo(SecurityImage image) {
      return image.withAcls(image.acls().without(rule));
    }
  }

  /** A user's SCRAM credentials were created or replaced. */
  record ScramKeysSet(String user, ScramMechanism mechanism, ScramKeys keys)
      implements SecurityEvent {
    @Override
    public SecurityImage applyTo(SecurityImage image) {
      return image.withScramKeys(
          user, HashTreePMap.from(image.scramKeys(user)).plus(mechanism, keys));
    }
  }

  /** A user's credentials for one SCRAM mechanism were deleted. */
  record ScramKeysRemoved(String user, ScramMechanism mechanism) implements SecurityEvent {
    @Override
    public SecurityImage applyTo(SecurityImage image) {
      return image.withScramKeys(user, HashTreePMap.from(image.scramKeys(user)).minus(mechanism));
    }
  }

  /** Replaces all limits of an entity; an empty map removes them. */
  record QuotaReplaced(ClientQuotaEntity entity, Map<String, Double> limits)
      implements SecurityEvent {
    public QuotaReplaced {
      limits = Map.copyOf(limits);
    }

    @Override
    public SecurityImage applyTo(SecurityImage image) {
      return image.withQuota(entity, limits);
    }
  }

  /** A delegation token was created, or ends at another time. */
  record TokenSet(DelegationToken token) implements SecurityEvent {
    @Override
    public SecurityImage applyTo(SecurityImage image) {
      return image.withTokens(image.tokens().plus(token.id(), token));
    }
  }

  /** A delegation token was removed. */
  record TokenRemoved(String id) implements SecurityEvent {
    @Override
    public SecurityImage applyTo(SecurityImage image) {
      return image.withTokens(image.tokens().minus(id));
    }
  }
}
