package milena.cli.client;

/** Parses and checks numbers of the command line. */
public final class Numbers {
  private Numbers() {}

  /**
   * @throws UsageError when it is none
   */
  public static int nonNegative(String text, String what) {
    try {
      int number = Integer.parseInt(text.trim());
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new UsageError("'" + text + "' is not a valid " + what + ".");
  }

  /**
   * @throws UsageError when it is 0 or less
   */
  public static void requirePositive(double number, String option) {
    if (!(number > 0)) {
      throw new UsageError(option + " must be more than 0.");
    }
  }
}
