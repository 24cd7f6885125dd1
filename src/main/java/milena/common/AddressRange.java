package milena.common;

import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Represents a CIDR range such as {@code 10.0.0.0/8} or {@code 2001:db8::/32} (KIP-1276). An IPv4
 * range contains no IPv6 address, and vice versa. No method does a DNS lookup.
 *
 * @param prefix the leading bits that all its addresses have
 * @param addressBits 32 or 128
 */
public record AddressRange(BigInteger prefix, int prefixBits, int addressBits) {
  private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
  private static final Pattern IPV6 = Pattern.compile("[\\p{XDigit}:][\\p{XDigit}:.]{1,44}");
  private static final String WITH_ZONE = "([\\p{XDigit}.]*+:[\\p{XDigit}:.]++)(?:%[\\w.-]++)?";
  private static final Pattern SPELLED_IPV6 = Pattern.compile(WITH_ZONE + "|\\[" + WITH_ZONE + "]");
  private static final Pattern BITS = Pattern.compile("\\d{1,3}");

  /** Whether the host of an ACL is meant as a range. It may still be malformed. */
  public static boolean isMeant(String host) {
    return host.contains("/");
  }

  /** Parses a range, ignoring bits after the prefix. Returns empty if the text is not a range. */
  public static Optional<AddressRange> parse(String text) {
    String[] parts = text.split("/", 2);
    if (parts.length < 2 || !BITS.matcher(parts[1]).matches()) {
      return Optional.empty();
    }
    int bits = Integer.parseInt(parts[1]);
    return single(parts[0]).filter(one -> bits <= one.addressBits).map(one -> one.widened(bits));
  }

  /**
   * The addresses that the host of an ACL names: a range, or one address in any spelling. Empty for
   * {@code *} and for other text.
   */
  public static Optional<AddressRange> ofHost(String host) {
    return isMeant(host) ? parse(host) : ofAddress(host);
  }

  /** Ignores a zone, whose name differs between machines. A mapped IPv4 address counts as IPv4. */
  private static Optional<AddressRange> ofAddress(String text) {
    Matcher spelled = SPELLED_IPV6.matcher(text);
    if (!spelled.matches()) {
      return single(text);
    }
    String address = spelled.group(spelled.group(1) != null ? 1 : 2);
    return literal(address).map(parsed -> of(parsed.getAddress()));
  }

  /**
   * Returns all ranges that contain an address, one for each prefix length.
   *
   * @param address as {@link InetAddress#getHostAddress} writes it; other text is in no range
   */
  public static List<AddressRange> around(String address) {
    return ofAddress(address).stream()
        .flatMap(one -> IntStream.rangeClosed(0, one.addressBits).mapToObj(one::widened))
        .toList();
  }

  private AddressRange widened(int bits) {
    return new AddressRange(prefix.shiftRight(prefixBits - bits), bits, addressBits);
  }

  /** The range of one address. */
  private static Optional<AddressRange> single(String address) {
    Optional<byte[]> bytes =
        IPV4.matcher(address).matches()
            ? ipv4(address)
            : literal(address).filter(Inet6Address.class::isInstance).map(InetAddress::getAddress);
    return bytes.map(AddressRange::of);
  }

  private static AddressRange of(byte[] address) {
    return new AddressRange(new BigInteger(1, address), 8 * address.length, 8 * address.length);
  }

  private static Optional<byte[]> ipv4(String address) {
    String[] numbers = address.split("\\.");
    byte[] bytes = new byte[numbers.length];
    for (int i = 0; i < bytes.length; i++) {
      int number = Integer.parseInt(numbers[i]);
      if (number > 255) {
        return Optional.empty();
      }
      bytes[i] = (byte) number;
    }
    return Optional.of(bytes);
  }

  /** Parses an address in the notation of IPv6. */
  private static Optional<InetAddress> literal(String address) {
    try {
      // With a colon and brackets, Java parses the text as a literal and never does a DNS lookup.
      return IPV6.matcher(address).matches() && address.contains(":")
          ? Optional.of(InetAddress.getByName("[" + address + "]"))
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
