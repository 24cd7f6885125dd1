package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.Outcome;
import milena.metadata.AclImage;
import milena.metadata.ClusterImage;
import milena.metadata.DelegationToken;
import milena.metadata.Images;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityImage;
import milena.metadata.decision.SecurityDecisions.QuotaChange;
import milena.metadata.decision.SecurityDecisions.UserChange;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Changes of ACLs, users and quotas. */
public class SecurityDecisionsTest extends JUnitSuite {
  private static final ScramKeys KEYS = new ScramKeys("secret");

  private ClusterImage image = ClusterImage.EMPTY;

  private <R> R change(Proposal<R> decision) {
    image = Images.after(image, decision);
    return decision.reply();
  }

  private static AclBinding rule(String topic, String user, AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }

  private void assertRules(AclBinding... rules) {
    AclImage acls = image.security().acls();
    assertEquals(Set.of(rules), new HashSet<>(acls.find(AclBindingFilter.ANY)));
    assertEquals(rules.length, acls.size());
  }

  @Test
  public void rulesAreKeptOnceAndDeletedByFilter() {
    AclBinding read = rule("t", "a", AclOperation.READ);
    AclBinding write = rule("t", "a", AclOperation.WRITE);
    AclBinding other = rule("u", "b", AclOperation.READ);
    change(SecurityDecisions.createAcls(image, List.of(read, write, read, other)));
    assertEquals(List.of(), SecurityDecisions.createAcls(image, List.of(read)).events());
    assertRules(read, write, other);
    assertEquals(
        List.of(List.of(read), List.of(read), List.of(other)),
        change(
            SecurityDecisions.deleteAcls(
                image, List.of(read.toFilter(), read.toFilter(), other.toFilter()))));
    assertRules(write);
    assertEquals(Set.of("User:a"), image.security().acls().byPrincipal().keySet());
    List<AclBindingFilter> overlapping = Collections.nCopies(20_000, AclBindingFilter.ANY);
    assertEquals(
        SecurityDecisions.MAX_REPEATED_MATCHES,
        change(SecurityDecisions.deleteAcls(image, overlapping)).stream()
            .mapToInt(List::size)
            .sum());
    assertEquals(AclImage.EMPTY, image.security().acls());
  }

  @Test
  public void aUserGetsAllChangesOrNone() {
    List<Outcome> outcomes =
        change(
            SecurityDecisions.alterUsers(
                image,
                List.of(
                    new UserChange(
                        "a",
                        Map.of(
                            ScramMechanism.SCRAM_SHA_256, KEYS,
                            ScramMechanism.SCRAM_SHA_512, KEYS),
                        Set.of()),
                    new UserChange(
                        "b",
                        Map.of(ScramMechanism.SCRAM_SHA_256, KEYS),
                        Set.of(ScramMechanism.SCRAM_SHA_512)))));
    assertEquals(
        List.of(Errors.NONE, Errors.RESOURCE_NOT_FOUND),
        outcomes.stream().map(Outcome::toError).toList());
    assertEquals(Set.of("a"), image.security().scramUsers().keySet());
    change(
        SecurityDecisions.alterUsers(
            image, List.of(new UserChange("a", Map.of(), Set.of(ScramMechanism.SCRAM_SHA_512)))));
    assertEquals(Map.of(ScramMechanism.SCRAM_SHA_256, KEYS), image.security().scramKeys("a"));
    assertFalse(image.toString(), image.toString().contains("secret"));
  }

  @Test
  public void limitsOfOneEntityChangeOneByOne() {
    Map<String, String> everyUser = Collections.singletonMap("user", null);
    ClientQuotaEntity entity = new ClientQuotaEntity(everyUser);
    change(
        SecurityDecisions.alterQuotas(
            image, List.of(new QuotaChange(everyUser, Map.of("x", 1.5, "y", 2.0), Set.of()))));
    change(
        SecurityDecisions.alterQuotas(
            image, List.of(new QuotaChange(everyUser, Map.of("x", 3.0), Set.of("y", "z")))));
    assertEquals(Map.of("x", 3.0), image.security().quota(entity));
    change(
        SecurityDecisions.alterQuotas(
            image, List.of(new QuotaChange(everyUser, Map.of(), Set.of("x")))));
    assertEquals(SecurityImage.EMPTY, image.security());
  }

  private static DelegationToken token(String id, String owner, String... renewers) {
    return new DelegationToken(id, owner, owner, List.of(renewers), 5, 10, 10);
  }

  private Errors create(DelegationToken token) {
    Proposal<Outcome> decision = SecurityDecisions.createToken(image, token);
    change(decision);
    return decision.reply().toError();
  }

  /** Every user may create tokens, and all nodes keep them in memory. */
  @Test
  public void anOwnersTokensHaveABound() {
    for (int i = 0; i < SecurityDecisions.TOKENS_MAX; i++) {
      image = image.apply(new SecurityEvent.TokenSet(token("old-" + i, "User:a")));
    }
    assertEquals(Errors.POLICY_VIOLATION, create(token("one-more", "User:a")));
    assertEquals(Errors.NONE, create(token("of-others", "User:b")));
    assertEquals(Errors.POLICY_VIOLATION, create(token("long", "User:b", "x".repeat(5_000))));
    assertEquals(
        SecurityDecisions.EXPIRED_MAX, (int) SecurityDecisions.expireTokens(image, 11).reply());
    assertEquals(
        Errors.NONE,
        create(new DelegationToken("later", "User:a", "User:a", List.of(), 11, 20, 20)));
  }

  @Test
  public void aRangeMustBeWellFormedAndKnownToAllNodes() {
    MetadataDelta delta = new MetadataDelta(ClusterImage.EMPTY);
    delta.add(FeatureLevels.withGroupProtocols());
    ClusterImage upgraded = delta.image();
    assertHosts(Errors.NONE, upgraded, "0.0.0.0/0", "10.1.2.3/32", "::/0", "2001:db8::1/128");
    assertHosts(
        Errors.INVALID_REQUEST,
        upgraded,
        "",
        "/",
        "/8",
        "*/8",
        "10.0.0.0/",
        "10.0.0/8",
        "10.0.0.256/8",
        "10.0.0.0/33",
        "10.0.0.0/-1",
        "10.0.0.0/8/8",
        "::/129",
        ":::/8",
        "[::1]/128",
        "::ffff:10.0.0.0/104",
        "cafe/8");
    assertHosts(
        Errors.NONE,
        ClusterImage.EMPTY,
        "*",
        "10.0.0.1",
        "::1",
        "[fe80::1%eth0]",
        "::ffff:10.0.0.1");
    assertHosts(
        Errors.INVALID_REQUEST,
        ClusterImage.EMPTY,
        "localhost",
        "cafe",
        "10.0.0.*",
        "10.1",
        "10.0.0.256",
        "10.0.0.1:9092",
        " 10.0.0.1",
        "[::1",
        "[10.0.0.1]",
        ":::");
    assertEquals(
        Outcome.SUCCESS, SecurityDecisions.checkCopiedHost(ClusterImage.EMPTY, "localhost"));
    assertHosts(Errors.UNSUPPORTED_VERSION, ClusterImage.EMPTY, "10.0.0.0/8");
  }

  private static void assertHosts(Errors expected, ClusterImage image, String... hosts) {
    for (String host : hosts) {
      assertEquals(host, expected, SecurityDecisions.checkHost(image, host).toError());
    }
  }
}
