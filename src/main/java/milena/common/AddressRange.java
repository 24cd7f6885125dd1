package milena.common;

import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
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
   * Returns all ranges that contain an address, one for each prefix length.
   *
   * @param address as {@link InetAddress#getHostAddress} writes it; other text is in no range
   */
  public static List<AddressRange> around(String address) {
    String withoutZone = address.split("%", 2)[0];
    return single(withoutZone).stream()
        .flatMap(one -> IntStream.rangeClosed(0, one.addressBits).mapToObj(one::widened))
        .toList();
  }

  private AddressRange widened(int bits) {
    return new AddressRange(prefix.shiftRight(prefixBits - bits), bits, addressBits);
  }

  /** The range of one address. */
  private static Optional<AddressRange> single(String address) {
    return (IPV4.matcher(address).matches() ? ipv4(address) : ipv6(address))
        .map(
            bytes ->
                new AddressRange(new BigInteger(1, bytes), 8 * bytes.length, 8 * bytes.length));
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

  private static Optional<byte[]> ipv6(String address) {
    try {
      // With brackets, Java parses the text as a literal and never does a DNS lookup.
      return IPV6.matcher(address).matches()
              && InetAddress.getByName("[" + address + "]") instanceof Inet6Address parsed
          ? Optional.of(parsed.getAddress())
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
