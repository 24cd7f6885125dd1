package milena.share.delivery;

import java.util.List;

/**
 * Holds a consumer's acknowledgement of a range of acquired records.
 *
 * @param last the last offset, inclusive
 * @param types one for all records, or one for each; see {@link Type}
 */
public record Acknowledgement(long first, long last, List<Byte> types) {

  /** The acknowledgement types of the protocol. */
  public static final class Type {
    /** There is no record at this offset. */
    public static final byte GAP = 0;

    public static final byte ACCEPT = 1;
    public static final byte RELEASE = 2;
    public static final byte REJECT = 3;

    /** The consumer needs more time. */
    public static final byte RENEW = 4;

    private Type() {}
  }

  byte type(long offset) {
    return types.get(types.size() == 1 ? 0 : (int) (offset - first));
  }

  /** The last offset of those from this one on that have the same type. */
  long sameTypeUntil(long offset) {
    long until = types.size() == 1 ? last : offset;
    while (until < last && type(until + 1) == type(offset)) {
      until++;
    }
    return until;
  }

  /**
   * Whether the acknowledgements of one partition are well-formed.
   *
   * @param mayRenew whether the request announces renewals
   */
  public static boolean areValid(List<Acknowledgement> all, boolean mayRenew) {
    long before = -1;
    for (Acknowledgement each : all) {
      List<Byte> types = each.types;
      boolean valid =
          each.first > before
              && each.last >= each.first
              && !types.isEmpty()
              && (types.size() == 1 || types.size() == each.last - each.first + 1)
              && types.stream()
                  .allMatch(
                      type -> type >= Type.GAP && type <= (mayRenew ? Type.RENEW : Type.REJECT));
      if (!valid) {
        return false;
      }
      before = each.last;
    }
    return true;
  }
}
