package milena.metadata;

import java.util.Optional;

/**
 * Holds metadata on which data may be deleted: it has had no {@link Rollback}, or an operator has
 * accepted the last one. Otherwise a lost change may have raised a retention, or undeleted a topic.
 *
 * <p>A method that deletes because of metadata takes this value or a {@link DeletionPermit}, so its
 * callers can't forget the check. Don't store it: a later image may reveal further lost changes.
 */
public final class VerifiedImage {
  private final ClusterImage image;

  private VerifiedImage(ClusterImage image) {
    this.image = image;
  }

  /** Returns empty while a rollback is pending. */
  public static Optional<VerifiedImage> of(ClusterImage image) {
    return Rollback.isPending(image) ? Optional.empty() : Optional.of(new VerifiedImage(image));
  }

  public ClusterImage image() {
    return image;
  }
}
