package milena.common.config;

import java.util.regex.Pattern;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Reads {@code ssl.principal.mapping.rules}. The mapper of kafka-clients 4.4 checks that a rule
 * matches the whole subject, but builds the name from a second search, which may find other
 * matches. With anchors, that search can only find the checked match.
 */
public final class SubjectRules {
  private static final String PART = "(?:\\\\.|[^\\\\/])*+";
  private static final Pattern RULE = Pattern.compile("RULE:(" + PART + ")(/" + PART + "/)");

  private SubjectRules() {}

  /**
   * @throws IllegalArgumentException when the rules are invalid
   */
  public static SslPrincipalMapper mapper(String rules) {
    SslPrincipalMapper.fromRules(rules); // so that an error quotes the operator's text
    return SslPrincipalMapper.fromRules(RULE.matcher(rules).replaceAll("RULE:\\\\A(?:$1)\\\\z$2"));
  }
}
