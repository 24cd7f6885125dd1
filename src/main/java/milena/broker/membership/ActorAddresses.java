package milena.broker.membership;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.config.QuorumConfig.Address;

/**
 * Converts between network addresses and those of actor systems. Akka parses the latter as URIs,
 * whose hosts are stricter than Kafka's: no underscore, and no last label that starts with a digit.
 * Such a host is encoded. All others stay as they are, which is what the last release expects.
 */
public final class ActorAddresses {
  /** The name of the actor system of every node. */
  public static final String SYSTEM = "milena";

  /** The top-level domain "invalid" is reserved, so no real host matches. */
  private static final Pattern ENCODED = Pattern.compile("((?:[0-9a-f]{2})+)\\.milena\\.invalid");

  private ActorAddresses() {}

  /** The address of the actor system that calls itself by this name. */
  public static akka.actor.Address of(Address name) {
    return new akka.actor.Address("akka", SYSTEM, encode(name.host()), name.port());
  }

  /** The reverse of {@link #of}. */
  public static Address nameOf(akka.actor.Address system) {
    return new Address(decode(system.getHost().orElseThrow()), system.getPort().orElseThrow());
  }

  /** A host as it appears in the address of an actor system. */
  public static String encode(String host) {
    String inUri = host.contains(":") ? "[" + host + "]" : host;
    return isUriHost(inUri)
        ? inUri
        : HexFormat.of().formatHex(host.getBytes(StandardCharsets.UTF_8)) + ".milena.invalid";
  }

  /** The reverse of {@link #encode}. */
  public static String decode(String host) {
    Matcher encoded = ENCODED.matcher(host);
    if (encoded.matches()) {
      return new String(HexFormat.of().parseHex(encoded.group(1)), StandardCharsets.UTF_8);
    }
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  private static boolean isUriHost(String host) {
    try {
      return host.equals(new URI("akka://" + SYSTEM + "@" + host + ":1").getHost());
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
