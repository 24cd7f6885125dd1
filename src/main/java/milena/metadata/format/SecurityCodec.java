package milena.metadata.format;

import java.util.HashMap;
import java.util.Map;
import milena.metadata.DelegationToken;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityEvent.AclCreated;
import milena.metadata.SecurityEvent.AclDeleted;
import milena.metadata.SecurityEvent.QuotaReplaced;
import milena.metadata.SecurityEvent.ScramKeysRemoved;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.SecurityEvent.TokenRemoved;
import milena.metadata.SecurityEvent.TokenSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** The binary format of {@link SecurityEvent}s, as a part of {@link EventCodec}'s. */
final class SecurityCodec {
  private static final byte ACL_CREATED = 40;
  private static final byte ACL_DELETED = 41;
  private static final byte SCRAM_KEYS_SET = 42;
  private static final byte SCRAM_KEYS_REMOVED = 43;
  private static final byte QUOTA_REPLACED = 44;

  private static final byte TOKEN_SET = 45;
  private static final byte TOKEN_REMOVED = 46;

  private SecurityCodec() {}

  static void write(ByteWriter out, SecurityEvent event) {
    if (event instanceof AclCreated created) {
      out.writeByte(ACL_CREATED);
      writeRule(out, created.rule());
    } else if (event instanceof AclDeleted deleted) {
      out.writeByte(ACL_DELETED);
      writeRule(out, deleted.rule());
    } else if (event instanceof ScramKeysSet set) {
      out.writeByte(SCRAM_KEYS_SET);
      out.writeText(set.user());
      out.writeText(set.mechanism().mechanismName());
      out.writeText(set.keys().text());
    } else if (event instanceof ScramKeysRemoved removed) {
      out.writeByte(SCRAM_KEYS_REMOVED);
      out.writeText(removed.user());
      out.writeText(removed.mechanism().mechanismName());
    } else if (event instanceof QuotaReplaced quota) {
      out.writeByte(QUOTA_REPLACED);
      writeQuota(out, quota);
    } else if (event instanceof TokenSet set) {
      out.writeByte(TOKEN_SET);
      writeToken(out, set.token());
    } else if (event instanceof TokenRemoved removed) {
      out.writeByte(TOKEN_REMOVED);
      out.writeText(removed.id());
    }
  }

  static SecurityEvent read(ByteReader in, byte kind) {
    return switch (kind) {
      case ACL_CREATED -> new AclCreated(readRule(in));
      case ACL_DELETED -> new AclDeleted(readRule(in));
      case SCRAM_KEYS_SET ->
          new ScramKeysSet(in.readText(), readMechanism(in), new ScramKeys(in.readText()));
      case SCRAM_KEYS_REMOVED -> new ScramKeysRemoved(in.readText(), readMechanism(in));
      case QUOTA_REPLACED -> readQuota(in);
      case TOKEN_SET -> new TokenSet(readToken(in));
      case TOKEN_REMOVED -> new TokenRemoved(in.readText());
      default -> throw new IllegalArgumentException("A metadata event of unknown kind " + kind);
    };
  }

  private static void writeRule(ByteWriter out, AclBinding rule) {
    out.writeByte(rule.pattern().resourceType().code());
    out.writeText(rule.pattern().name());
    out.writeByte(rule.pattern().patternType().code());
    out.writeText(rule.entry().principal());
    out.writeText(rule.entry().host());
    out.writeByte(rule.entry().operation().code());
    out.writeByte(rule.entry().permissionType().code());
  }

  private static AclBinding readRule(ByteReader in) {
    return new AclBinding(
        new ResourcePattern(
            ResourceType.fromCode(in.readByte()),
            in.readText(),
            PatternType.fromCode(in.readByte())),
        new AccessControlEntry(
            in.readText(),
            in.readText(),
            AclOperation.fromCode(in.readByte()),
            AclPermissionType.fromCode(in.readByte())));
  }

  private static ScramMechanism readMechanism(ByteReader in) {
    return ScramMechanism.forMechanismName(in.readText());
  }

  /** An entity's default has no name. */
  private static void writeQuota(ByteWriter out, QuotaReplaced quota) {
    out.writeEach(
        quota.entity().entries().entrySet(),
        part -> {
          out.writeText(part.getKey());
          out.writeText(part.getValue() == null ? "" : part.getValue());
        });
    out.writeEach(
        quota.limits().entrySet(),
        limit -> {
          out.writeText(limit.getKey());
          out.writeLong(Double.doubleToLongBits(limit.getValue()));
        });
  }

  private static QuotaReplaced readQuota(ByteReader in) {
    Map<String, String> entity = new HashMap<>();
    in.readEach(
        () -> {
          String type = in.readText();
          String name = in.readText();
          return entity.put(type, name.isEmpty() ? null : name);
        });
    Map<String, Double> limits = new HashMap<>();
    in.readEach(() -> limits.put(in.readText(), Double.longBitsToDouble(in.readLong())));
    return new QuotaReplaced(new ClientQuotaEntity(entity), limits);
  }

  private static void writeToken(ByteWriter out, DelegationToken token) {
    out.writeText(token.id());
    out.writeText(token.owner());
    out.writeText(token.requester());
    out.writeEach(token.renewers(), out::writeText);
    out.writeLong(token.issuedMs());
    out.writeLong(token.expiryMs());
    out.writeLong(token.maxMs());
  }

  private static DelegationToken readToken(ByteReader in) {
    return new DelegationToken(
        in.readText(),
        in.readText(),
        in.readText(),
        in.readEach(in::readText),
        in.readLong(),
        in.readLong(),
        in.readLong());
  }
}
