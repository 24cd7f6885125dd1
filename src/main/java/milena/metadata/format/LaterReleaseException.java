package milena.metadata.format;

/** The metadata contains something that only a later release can read. */
public final class LaterReleaseException extends IllegalArgumentException {
  /**
   * @param what the part that this release doesn't know
   */
  public LaterReleaseException(String what) {
    super(
        "the metadata has been changed by a later release (%s): run that release on this node"
            .formatted(what));
  }
}
