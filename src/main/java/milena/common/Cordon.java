package milena.common;

import java.util.Map;

/**
 * Keeps new partitions off a broker that is being taken out (KIP-1066). Only the whole broker can
 * be cordoned, and only at run time: the controller doesn't know the brokers' files.
 */
public final class Cordon {
  public static final String SETTING = "cordoned.log.dirs";

  /** The value for all log directories. */
  public static final String ALL = "*";

  private Cordon() {}

  /** Whether these dynamic settings of one broker cordon it. */
  public static boolean isIn(Map<String, String> settings) {
    return ALL.equals(settings.get(SETTING));
  }
}
