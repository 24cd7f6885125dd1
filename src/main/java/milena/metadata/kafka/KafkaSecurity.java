package milena.metadata.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.metadata.DelegationToken;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityEvent.AclCreated;
import milena.metadata.SecurityEvent.QuotaReplaced;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.SecurityEvent.TokenSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Rebuilds ACLs, SCRAM users, quotas and delegation tokens from Kafka's metadata records. */
final class KafkaSecurity {
  private final Map<Uuid, AclBinding> rules = new LinkedHashMap<>();
  private final Map<User, ScramKeys> users = new LinkedHashMap<>();
  private final Map<ClientQuotaEntity, Map<String, Double>> quotas = new LinkedHashMap<>();
  private final Map<String, DelegationToken> tokens = new LinkedHashMap<>();

  private record User(String name, ScramMechanism mechanism) {}

  void ruleAdded(FieldReader in) {
    rules.put(
        in.readUuid(),
        new AclBinding(
            new ResourcePattern(
                ResourceType.fromCode(in.readByte()),
                in.readText(),
                PatternType.fromCode(in.readByte())),
            new AccessControlEntry(
                in.readText(),
                in.readText(),
                AclOperation.fromCode(in.readByte()),
                AclPermissionType.fromCode(in.readByte()))));
  }

  void ruleRemoved(FieldReader in) {
    rules.remove(in.readUuid());
  }

  void userSet(FieldReader in) {
    User user = user(in);
    byte[] salt = in.readBytes();
    byte[] storedKey = in.readBytes();
    byte[] serverKey = in.readBytes();
    users.put(user, ScramKeys.of(new ScramCredential(salt, storedKey, serverKey, in.readInt())));
  }

  void userRemoved(FieldReader in) {
    users.remove(user(in));
  }

  private static User user(FieldReader in) {
    String name = in.readText();
    byte mechanism = in.readByte();
    return switch (mechanism) {
      case 1 -> new User(name, ScramMechanism.SCRAM_SHA_256);
      case 2 -> new User(name, ScramMechanism.SCRAM_SHA_512);
      default -> throw new IllegalArgumentException("There is no SCRAM mechanism " + mechanism);
    };
  }

  void quota(FieldReader in) {
    Map<String, String> entity = new HashMap<>();
    in.readList(
        () -> {
          String type = in.readText();
          String name = in.readNullableText();
          in.readTags();
          return entity.put(type, name);
        });
    Map<String, Double> limits =
        quotas.computeIfAbsent(new ClientQuotaEntity(entity), each -> new HashMap<>());
    String limit = in.readText();
    double value = in.readDouble();
    boolean removed = in.readBoolean();
    if (removed) {
      limits.remove(limit);
    } else {
      limits.put(limit, value);
    }
  }

  void tokenSet(FieldReader in) {
    String owner = in.readText();
    String requester = in.readText();
    List<String> renewers = in.readList(in::readText);
    long issuedMs = in.readLong();
    long maxMs = in.readLong();
    long expiryMs = in.readLong();
    String id = in.readText();
    tokens.put(id, new DelegationToken(id, owner, requester, renewers, issuedMs, expiryMs, maxMs));
  }

  void tokenRemoved(FieldReader in) {
    tokens.remove(in.readText());
  }

  List<SecurityEvent> founding() {
    List<SecurityEvent> events = new ArrayList<>();
    rules.values().forEach(rule -> events.add(new AclCreated(rule)));
    users.forEach(
        (user, keys) -> events.add(new ScramKeysSet(user.name(), user.mechanism(), keys)));
    quotas.forEach(
        (entity, limits) -> {
          if (!limits.isEmpty()) {
            events.add(new QuotaReplaced(entity, limits));
          }
        });
    tokens.values().forEach(token -> events.add(new TokenSet(token)));
    return events;
  }
}
