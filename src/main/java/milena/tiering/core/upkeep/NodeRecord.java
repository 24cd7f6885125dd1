package milena.tiering.core.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.config.QuorumConfig.Address;
import milena.log.RetentionDefaults;

/**
 * Holds the facts about a node that a restore needs and the metadata snapshot lacks. Each node
 * keeps one such object up to date, as lines of {@code NAME=VALUE}.
 *
 * @param store the node's {@code milena.tier.store}, which tells the original from a copy
 * @param addresses where the node accepts connections
 * @param defaults unknown for a node that is no broker
 */
public record NodeRecord(String store, List<Address> addresses, RetentionDefaults defaults) {
  private static final Pattern NAME = Pattern.compile("node-(\\d{1,6})-(\\d{1,9})");

  public NodeRecord {
    addresses = List.copyOf(addresses);
  }

  /**
   * The name of its object.
   *
   * @param owner the {@link StorageOwner#number} of the node's cluster
   */
  public static String name(int owner, int nodeId) {
    return "node-" + owner + "-" + nodeId;
  }

  /** The node id, if this is the name of a record of that owner. */
  public static OptionalInt nodeId(String name, int owner) {
    Matcher part = NAME.matcher(name);
    return part.matches() && Integer.parseInt(part.group(1)) == owner
        ? OptionalInt.of(Integer.parseInt(part.group(2)))
        : OptionalInt.empty();
  }

  public byte[] encode() {
    StringBuilder text = new StringBuilder("store=" + store + "\n");
    addresses.forEach(address -> text.append("address=" + address + "\n"));
    new TreeMap<>(defaults.values())
        .forEach((name, value) -> text.append(name + "=" + value + "\n"));
    return text.toString().getBytes(UTF_8);
  }

  /** Skips invalid lines, and a last line that was cut short. */
  public static NodeRecord decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    List<Address> addresses = new ArrayList<>();
    Map<String, String> fields = new HashMap<>();
    for (String line : text.substring(0, text.lastIndexOf('\n') + 1).split("\n")) {
      String[] field = line.split("=", 2);
      if (field.length == 2 && field[0].equals("address")) {
        Address.parse(field[1]).ifPresent(addresses::add);
      } else if (field.length == 2) {
        fields.put(field[0], field[1]);
      }
    }
    return new NodeRecord(
        fields.getOrDefault("store", ""), addresses, new RetentionDefaults(fields));
  }
}
