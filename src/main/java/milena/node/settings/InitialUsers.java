package milena.node.settings;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.StartFailure;
import milena.kafka.authentication.DecoyScramKeys;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.SecurityImage;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Parses the initial SCRAM users of a new cluster. Without them, nobody could create the first user
 * where SCRAM is the only mechanism. The setting has the syntax of {@code kafka-storage format
 * --add-scram}, with semicolons between users.
 */
public final class InitialUsers {
  public static final String SETTING = "milena.initial-scram-users";

  private static final Pattern USER = Pattern.compile("\\s*([A-Z0-9-]+)=\\[([^\\]]*)\\]\\s*");

  private InitialUsers() {}

  /**
   * @throws StartFailure when a user can't be read; the message has no secrets
   */
  static List<ScramKeysSet> parse(String setting) {
    List<ScramKeysSet> users = new ArrayList<>();
    for (String user : setting.isBlank() ? new String[0] : setting.split(";")) {
      Matcher parts = USER.matcher(user);
      ScramMechanism mechanism =
          parts.matches() ? ScramMechanism.forMechanismName(parts.group(1)) : null;
      if (mechanism == null) {
        throw rejected("a user looks like SCRAM-SHA-512=[name=admin,password=secret]");
      }
      users.add(user(mechanism, fields(parts.group(2))));
    }
    if (!users.isEmpty()) {
      DecoyScramKeys.random()
          .forEach((each, keys) -> users.add(new ScramKeysSet(SecurityImage.NOBODY, each, keys)));
    }
    return users;
  }

  private static Map<String, String> fields(String text) {
    Map<String, String> fields = new HashMap<>();
    for (String field : text.split(",")) {
      String[] parts = field.split("=", 2);
      if (parts.length < 2) {
        throw rejected("each field of a user has the form name=value");
      }
      fields.put(parts[0].trim(), parts[1].trim().replaceAll("^\"|\"$", ""));
    }
    return fields;
  }

  private static ScramKeysSet user(ScramMechanism mechanism, Map<String, String> fields) {
    String name = fields.remove("name");
    String iterationsText = fields.remove("iterations");
    String saltText = fields.remove("salt");
    String saltedText = fields.remove("saltedpassword");
    String password = fields.remove("password");
    if (name == null || name.isEmpty()) {
      throw rejected("a user has no name");
    } else if (!fields.isEmpty()) {
      // Not named here: it may be the rest of a password.
      throw rejected(
          "the user %s has a field besides name, password, salt, saltedpassword and iterations"
              .formatted(name));
    } else if ((password == null) == (saltedText == null)) {
      throw rejected("the user %s needs a password or a saltedpassword".formatted(name));
    } else if (saltedText != null && saltText == null) {
      throw rejected("the user %s has a saltedpassword, but no salt".formatted(name));
    }
    try {
      int iterations =
          iterationsText == null ? mechanism.minIterations() : Integer.parseInt(iterationsText);
      if (iterations < mechanism.minIterations() || iterations > mechanism.maxIterations()) {
        throw rejected(
            "iterations must be from %d to %d"
                .formatted(mechanism.minIterations(), mechanism.maxIterations()));
      }
      ScramFormatter formatter = new ScramFormatter(mechanism);
      byte[] salt =
          saltText == null ? formatter.secureRandomBytes() : Base64.getDecoder().decode(saltText);
      byte[] salted =
          saltedText == null
              ? formatter.saltedPassword(password, salt, iterations)
              : Base64.getDecoder().decode(saltedText);
      ScramCredential credential = formatter.generateCredential(salt, salted, iterations);
      return new ScramKeysSet(name, mechanism, ScramKeys.of(credential));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw rejected(
          "the user %s has a password, salt or iterations that can't be read".formatted(name));
    }
  }

  private static StartFailure rejected(String why) {
    return new StartFailure(SETTING + ": " + why + ".");
  }
}
