package milena.kafka.authentication;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Extracts the unverified user name from a client's first SASL token. */
public final class ClaimedUser {
  private static final Pattern PLAIN = Pattern.compile("[^\0]*\0([^\0]+)\0[^\0]*");
  private static final Pattern SCRAM = Pattern.compile("[ny],[^,]*,n=([^,]+),r=.*", Pattern.DOTALL);

  private ClaimedUser() {}

  /** Null for other mechanisms, and for a malformed token, whose parts may be secret. */
  public static String of(String mechanism, byte[] token) {
    Pattern form =
        mechanism.equals("PLAIN") ? PLAIN : mechanism.startsWith("SCRAM-") ? SCRAM : null;
    if (form == null) {
      return null;
    }
    Matcher parts = form.matcher(new String(token, StandardCharsets.UTF_8));
    if (!parts.matches()) {
      return null;
    }
    return form == SCRAM ? parts.group(1).replace("=2C", ",").replace("=3D", "=") : parts.group(1);
  }
}
