package milena.access;

import static org.junit.Assert.assertEquals;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import milena.metadata.AclImage;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityImage;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Who may do what, by tables of rules. */
public class AclDecisionsTest extends JUnitSuite {
  private static final String HOST = "10.0.0.1";
  private static final AclDecisions STRICT = new AclDecisions(Set.of("User:admin"), false);
  private static final AclDecisions OPEN = new AclDecisions(Set.of("User:admin"), true);

  /** Rules as text: "ALLOW User:a READ t", "DENY User:* ALL a* 10.0.0.1"; a star ends a prefix. */
  private static AclRules rules(String... lines) {
    SecurityImage image = SecurityImage.EMPTY;
    for (String line : lines) {
      String[] words = line.split(" ");
      boolean isPrefix = words[3].length() > 1 && words[3].endsWith("*");
      ResourcePattern pattern =
          new ResourcePattern(
              ResourceType.TOPIC,
              isPrefix ? words[3].substring(0, words[3].length() - 1) : words[3],
              isPrefix ? PatternType.PREFIXED : PatternType.LITERAL);
      AccessControlEntry entry =
          new AccessControlEntry(
              words[1],
              words.length > 4 ? words[4] : "*",
              AclOperation.valueOf(words[2]),
              AclPermissionType.valueOf(words[0]));
      image = new SecurityEvent.AclCreated(new AclBinding(pattern, entry)).applyTo(image);
    }
    AclImage acls = image.acls();
    return new AclRules(
        acls.byPattern(), acls.byPrincipal(), acls.prefixLengths().keySet(), acls.ranges());
  }

  private static Verdict decide(
      AclDecisions decisions, AclRules rules, String user, AclOperation operation, String topic) {
    return decisions.decide(
        rules,
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
        HOST,
        operation,
        ResourceType.TOPIC,
        topic);
  }

  /** Asserts which of the topics a, ab, abc, abd the user x may use. */
  private static void assertAllowed(String topics, AclOperation operation, String... rules) {
    assertAllowed(STRICT, "x", topics, operation, rules);
  }

  private static void assertAllowed(
      AclDecisions decisions, String user, String topics, AclOperation operation, String... rules) {
    AclRules parsed = rules(rules);
    String allowed =
        String.join(
            " ",
            Arrays.stream(new String[] {"a", "ab", "abc", "abd"})
                .filter(topic -> decide(decisions, parsed, user, operation, topic).isAllowed())
                .toList());
    assertEquals(String.join("; ", rules), topics, allowed);
  }

  @Test
  public void rulesApplyByNamePrefixAndStar() {
    assertAllowed("", AclOperation.READ);
    assertAllowed("ab", AclOperation.READ, "ALLOW User:x READ ab");
    assertAllowed("ab abc abd", AclOperation.READ, "ALLOW User:x READ ab*");
    assertAllowed("a ab abc abd", AclOperation.READ, "ALLOW User:x READ *");
    assertAllowed("a ab abc abd", AclOperation.READ, "ALLOW User:* READ *");
    assertAllowed("", AclOperation.READ, "ALLOW User:X READ *", "ALLOW Group:x READ *");
    assertAllowed("", AclOperation.READ, "ALLOW User:x WRITE *");
    assertAllowed("ab", AclOperation.READ, "ALLOW User:x ALL ab " + HOST);
    assertAllowed(
        "", AclOperation.READ, "ALLOW User:x ALL ab 10.0.0.2", "ALLOW User:x ALL ab 10.*");
  }

  @Test
  public void aRangeHasTheAddressesWithItsPrefix() {
    assertInRange(true, "10.0.0.0/8", "10.0.0.0", "10.255.255.255");
    assertInRange(false, "10.0.0.0/8", "9.255.255.255", "11.0.0.0", "a00:0:0:0:0:0:0:1", "host");
    assertInRange(true, "192.168.7.9/23", "192.168.6.1", "192.168.7.200");
    assertInRange(false, "192.168.7.9/23", "192.168.8.1");
    assertInRange(true, "10.0.0.1/32", "10.0.0.1");
    assertInRange(false, "10.0.0.1/32", "10.0.0.0");
    assertInRange(true, "0.0.0.0/0", "0.0.0.0", "255.255.255.255");
    assertInRange(false, "0.0.0.0/0", "0:0:0:0:0:0:0:1");
    assertInRange(true, "2001:DB8::/32", "2001:db8:ffff:0:0:0:0:1");
    assertInRange(false, "2001:db8::/32", "2001:db9:0:0:0:0:0:0");
    assertInRange(true, "::1/128", "0:0:0:0:0:0:0:1");
    assertInRange(true, "::/0", "fe80:0:0:0:0:0:0:1%eth0");
    assertInRange(false, "::/0", "10.0.0.1");
    assertInRange(false, "10.0.0.0/33", "10.0.0.0"); // as an earlier release may have stored it
  }

  @Test
  public void anAddressMatchesInAnySpelling() {
    for (String host :
        List.of("2001:db8::1", "2001:0DB8:0:0:0:0:0:1", "[2001:db8::1]", "2001:db8::0.0.0.1")) {
      assertInRange(true, host, "2001:db8:0:0:0:0:0:1");
      assertInRange(false, host, "2001:db8:0:0:0:0:0:2", "0.0.0.1");
    }
    for (String host : List.of("fe80::1", "fe80::1%eth1", "[fe80::1%2]")) {
      assertInRange(true, host, "fe80:0:0:0:0:0:0:1%eth0");
    }
    for (String host : List.of("10.0.0.1", "::ffff:10.0.0.1", "::ffff:a00:1")) {
      assertInRange(true, host, "10.0.0.1");
      assertInRange(false, host, "10.0.0.2", "0:0:0:0:0:0:a00:1");
    }
    assertAllowed(
        "a", AclOperation.READ, "ALLOW User:x READ *", "DENY User:* ALL ab* ::ffff:a00:1");
  }

  @Test
  public void aFilterSelectsAllSpellingsOfItsHost() {
    SecurityImage image = SecurityImage.EMPTY;
    var topic = new ResourcePattern(ResourceType.TOPIC, "a", PatternType.LITERAL);
    Map<String, AclBinding> acls = new HashMap<>();
    for (String host : List.of("::1", "0:0:0:0:0:0:0:1", "::2", "::/0", "stored-by-kafka", "*")) {
      var entry = new AccessControlEntry("User:x", host, AclOperation.READ, AclPermissionType.DENY);
      acls.put(host, new AclBinding(topic, entry));
      image = new SecurityEvent.AclCreated(acls.get(host)).applyTo(image);
    }
    assertEquals(
        Set.of(acls.get("::1"), acls.get("0:0:0:0:0:0:0:1")),
        Set.copyOf(image.acls().find(acls.get("::1").toFilter())));
    for (String host : List.of("::2", "::/0", "stored-by-kafka", "*")) {
      assertEquals(List.of(acls.get(host)), image.acls().find(acls.get(host).toFilter()));
    }
  }

  private static void assertInRange(boolean expected, String range, String... addresses) {
    AclRules rules = rules("ALLOW User:x READ a " + range);
    KafkaPrincipal user = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "x");
    for (String address : addresses) {
      Verdict verdict =
          STRICT.decide(rules, user, address, AclOperation.READ, ResourceType.TOPIC, "a");
      assertEquals(address + " in " + range, expected, verdict.isAllowed());
    }
  }

  @Test
  public void aDeniedRangeWins() {
    assertAllowed("a", AclOperation.READ, "ALLOW User:x READ *", "DENY User:* ALL ab* 10.0.0.0/24");
    assertAllowed(
        "", AclOperation.READ, "ALLOW User:x READ a 10.0.0.0/8", "DENY User:x READ a 10.9.9.9/8");
    assertWritesAny(
        true, STRICT, "ALLOW User:x WRITE a 10.0.0.0/8", "DENY User:x ALL * 10.1.0.0/16");
    assertWritesAny(false, STRICT, "ALLOW User:x WRITE a", "DENY User:x ALL * 10.0.0.0/16");
  }

  @Test
  public void aDecisionDoesntWalkThroughTheRangesOfOthers() {
    AclRules rules = rules("ALLOW User:x READ a 10.0.0.0/24", "DENY User:x READ a 10.0.1.0/24");
    ResourcePattern topic = rules.byPattern().keySet().iterator().next();
    Set<AccessControlEntry> onlyLookedUp =
        new HashSet<>(rules.byPattern().get(topic).get("User:x")) {
          @Override
          public Iterator<AccessControlEntry> iterator() {
            throw new AssertionError("The decision reads all rules");
          }
        };
    AclRules watched =
        new AclRules(
            Map.of(topic, Map.of("User:x", onlyLookedUp)),
            rules.byPrincipal(),
            List.of(),
            rules.ranges());
    assertEquals(true, decide(STRICT, watched, "x", AclOperation.READ, "a").isAllowed());
  }

  @Test
  public void aLongNameIsLookedUpOnlyByThePrefixesOfRules() {
    AclRules rules = rules("ALLOW User:x READ aa*", "DENY User:x READ abc*", "DENY User:x ALL ab*");
    int[] lookups = new int[1];
    var counting =
        new HashMap<ResourcePattern, Map<String, ? extends Set<AccessControlEntry>>>(
            rules.byPattern()) {
          @Override
          public Map<String, ? extends Set<AccessControlEntry>> get(Object pattern) {
            lookups[0]++;
            return super.get(pattern);
          }
        };
    AclRules counted =
        new AclRules(counting, rules.byPrincipal(), rules.prefixLengths(), rules.ranges());

    assertEquals(
        true, decide(STRICT, counted, "x", AclOperation.READ, "a".repeat(32_000)).isAllowed());
    assertEquals("the name, the star and two lengths of prefixes", 4, lookups[0]);
  }

  @Test
  public void denialWinsOverPermission() {
    assertAllowed("a ab abd", AclOperation.READ, "ALLOW User:x READ a*", "DENY User:x READ abc");
    assertAllowed("a", AclOperation.READ, "ALLOW User:x ALL *", "DENY User:* READ ab*");
    assertAllowed("", AclOperation.READ, "ALLOW User:x READ ab", "DENY User:x ALL *");
    assertAllowed("ab", AclOperation.READ, "ALLOW User:x READ ab", "DENY User:y ALL *");
  }

  @Test
  public void permissionsImplyDescribeButDenialsDont() {
    for (String operation : new String[] {"READ", "WRITE", "DELETE", "ALTER", "DESCRIBE"}) {
      assertAllowed("a", AclOperation.DESCRIBE, "ALLOW User:x " + operation + " a");
    }
    assertAllowed(
        "", AclOperation.DESCRIBE, "ALLOW User:x CREATE a", "ALLOW User:x ALTER_CONFIGS a");
    assertAllowed("a", AclOperation.DESCRIBE_CONFIGS, "ALLOW User:x ALTER_CONFIGS a");
    assertAllowed("a", AclOperation.DESCRIBE, "ALLOW User:x WRITE a", "DENY User:x READ a");
  }

  @Test
  public void onlyResourcesWithoutAnyRuleAreOpenToEveryone() {
    assertAllowed(OPEN, "x", "a ab abc abd", AclOperation.READ);
    // A rule for somebody else, even a denial, closes the resource.
    assertAllowed(OPEN, "x", "a abc abd", AclOperation.READ, "ALLOW User:y READ ab");
    assertAllowed(OPEN, "x", "a", AclOperation.READ, "DENY User:y WRITE ab*");
    assertAllowed(OPEN, "x", "", AclOperation.READ, "DENY User:y READ *");
  }

  @Test
  public void superUsersMayDoEverything() {
    assertAllowed(STRICT, "admin", "a ab abc abd", AclOperation.READ, "DENY User:* ALL *");
  }

  @Test
  public void theVerdictNamesItsRuleAsKafkasAuditLogDoes() {
    AclRules rules = rules("ALLOW User:x READ a*", "DENY User:y ALL ab");
    assertEquals("SuperUser", rule(STRICT, rules, "admin", "a"));
    assertEquals("DefaultDeny", rule(STRICT, rules, "z", "a"));
    assertEquals("DefaultAllow", rule(OPEN, rules, "z", "b"));
    assertEquals(
        "MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=a, patternType=PREFIXED,"
            + " principal=User:x, host=*, operation=READ, permissionType=ALLOW])",
        rule(STRICT, rules, "x", "ab"));
  }

  private static String rule(AclDecisions decisions, AclRules rules, String user, String topic) {
    return decide(decisions, rules, user, AclOperation.READ, topic).rule().toString();
  }

  @Test
  public void someTopicIsWritableUnlessEveryPermissionIsDenied() {
    assertWritesAny(false, STRICT);
    assertWritesAny(true, OPEN);
    assertWritesAny(false, OPEN, "DENY User:y READ *");
    assertWritesAny(true, STRICT, "ALLOW User:x WRITE a");
    assertWritesAny(true, STRICT, "ALLOW User:* ALL a*");
    assertWritesAny(false, STRICT, "ALLOW User:x READ a", "ALLOW User:y WRITE a");
    assertWritesAny(false, STRICT, "ALLOW User:x WRITE abc", "DENY User:* WRITE abc");
    assertWritesAny(false, STRICT, "ALLOW User:x WRITE abc", "DENY User:x ALL ab*");
    assertWritesAny(false, STRICT, "ALLOW User:* WRITE ab*", "DENY User:x WRITE a*");
    assertWritesAny(false, STRICT, "ALLOW User:x WRITE *", "DENY User:x WRITE *");
    // Denials that leave some of the names.
    assertWritesAny(true, STRICT, "ALLOW User:x WRITE ab*", "DENY User:x WRITE ab");
    assertWritesAny(true, STRICT, "ALLOW User:x WRITE ab*", "DENY User:x WRITE abc*");
    assertWritesAny(
        true, STRICT, "ALLOW User:x WRITE a", "ALLOW User:x WRITE b", "DENY User:x ALL a");
  }

  private static void assertWritesAny(boolean expected, AclDecisions decisions, String... rules) {
    assertEquals(
        String.join("; ", rules),
        expected,
        decisions.allowsAny(
            rules(rules),
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "x"),
            HOST,
            AclOperation.WRITE,
            ResourceType.TOPIC));
  }

  @Test
  public void deletingAnAclKeepsThePrefixLengthAndTheRangeOfAnother() {
    List<AclBinding> acls =
        Stream.of("aa", "bb")
            .map(
                prefix ->
                    new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                        new AccessControlEntry(
                            "User:x", "10.0.0.0/8", AclOperation.READ, AclPermissionType.ALLOW)))
            .toList();
    SecurityImage image = SecurityImage.EMPTY;
    for (AclBinding acl : acls) {
      image = new SecurityEvent.AclCreated(acl).applyTo(image);
    }
    image = new SecurityEvent.AclDeleted(acls.get(0)).applyTo(image);
    assertEquals(new SecurityEvent.AclCreated(acls.get(1)).applyTo(SecurityImage.EMPTY), image);
    assertEquals(Set.of(2), image.acls().prefixLengths().keySet());
    assertEquals(SecurityImage.EMPTY, new SecurityEvent.AclDeleted(acls.get(1)).applyTo(image));
  }
}
