package milena.common.config;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A name comes from the match of the whole subject. */
public class SubjectRulesTest extends JUnitSuite {
  private static String name(String rules, String subject) throws IOException {
    return SubjectRules.mapper(rules).getName(subject);
  }

  @Test
  public void aRuleWithoutAnchorsMatchesOnce() throws IOException {
    assertEquals("bob", name("RULE:CN=(.*?),OU=(.*?)/$1/", "CN=bob,OU=eng"));
    assertEquals("guest", name("RULE:.*/guest/", "CN=bob"));
    assertEquals("long", name("RULE:CN=a|CN=ab/long/", "CN=ab"));
    assertEquals("BOB", name("RULE:O=(.*)/$1/, RULE:(?i)cn=(.*?)/$1/U, DEFAULT", "CN=bob"));
  }

  @Test
  public void otherRulesKeepTheirMeaning() throws IOException {
    String rules = "RULE:^CN=(.*?),OU=a\\/b$/$1\\/RULE:x/L,RULE:^CN=(.*?),O=(.*)$/$2-$1/,DEFAULT";
    assertEquals("bob/rule:x", name(rules, "CN=Bob,OU=a/b"));
    assertEquals("shop-bob", name(rules, "CN=bob,O=shop"));
    assertEquals("CN=bob", name(rules, "CN=bob"));
    Assert.assertThrows(IOException.class, () -> name("RULE:CN=a/a/", "CN=ab"));
    Assert.assertThrows(IllegalArgumentException.class, () -> name("RULE:a)(b/a/", "ab"));
  }
}
