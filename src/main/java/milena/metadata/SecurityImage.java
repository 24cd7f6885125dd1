package milena.metadata;

import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Holds the ACLs, users, quotas and delegation tokens. Immutable.
 *
 * @param scramUsers the SCRAM credentials of each user
 * @param quotas the limits of users, client ids and addresses, by Kafka's names
 * @param tokens by id, also expired ones that have not been removed yet
 */
public record SecurityImage(
    AclImage acls,
    PMap<String, PMap<ScramMechanism, ScramKeys>> scramUsers,
    PMap<ClientQuotaEntity, Map<String, Double>> quotas,
    PMap<String, DelegationToken> tokens) {

  /**
   * The user without a name, as whom no client can authenticate. Its random SCRAM keys are a secret
   * that all nodes share.
   */
  public static final String NOBODY = "";

  public static final SecurityImage EMPTY =
      new SecurityImage(
          AclImage.EMPTY, HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());

  /** The keys of a user by mechanism; empty for an unknown user. */
  public Map<ScramMechanism, ScramKeys> scramKeys(String user) {
    return scramUsers.getOrDefault(user, HashTreePMap.empty());
  }

  /** The limits of exactly this entity. */
  public Map<String, Double> quota(ClientQuotaEntity entity) {
    return quotas.getOrDefault(entity, Map.of());
  }

  SecurityImage withAcls(AclImage changed) {
    return new SecurityImage(changed, scramUsers, quotas, tokens);
  }

  SecurityImage withScramKeys(String user, PMap<ScramMechanism, ScramKeys> keys) {
    return new SecurityImage(
        acls,
        keys.isEmpty() ? scramUsers.minus(user) : scramUsers.plus(user, keys),
        quotas,
        tokens);
  }

  SecurityImage withQuota(ClientQuotaEntity entity, Map<String, Double> limits) {
    return new SecurityImage(
        acls,
        scramUsers,
        limits.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, limits),
        tokens);
  }

  SecurityImage withTokens(PMap<String, DelegationToken> changed) {
    return new SecurityImage(acls, scramUsers, quotas, changed);
  }
}
