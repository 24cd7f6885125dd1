package milena.metadata;

/**
 * Lists the versions of Milena's metadata format. A node rejects a commit or snapshot whose version
 * is newer than its {@link #LATEST}. Nodes also announce their latest version to show their
 * release, so not every number has events of its own. These numbers are unrelated to the levels of
 * Kafka's {@code metadata.version} feature.
 */
public final class FormatVersion {
  /** From this version on, a broker records its runs in its log directories. */
  public static final int WITH_DATA_CHECKS = 9;

  /**
   * The version of every commit and snapshot: the last that added an event. A higher one would make
   * the running nodes of release 0.6 exit if this release were started beside them by mistake.
   */
  public static final int WRITTEN = 11;

  /** The latest version that release 0.7 reads. Nodes that read less can't run beside this one. */
  public static final int OF_PREVIOUS_RELEASE = 12;

  /** The latest version that this release reads. It adds no events, and shows release 0.8. */
  public static final int LATEST = 13;

  private FormatVersion() {}
}
