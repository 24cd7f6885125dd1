package milena.schemas.core;

/** Selects versions by whether they are soft-deleted. */
public enum Visibility {
  LIVE,
  ALL,
  DELETED;

  /** Interprets the query parameters of these names. */
  public static Visibility of(boolean deleted, boolean deletedOnly) {
    if (deletedOnly) {
      return DELETED;
    }
    return deleted ? ALL : LIVE;
  }

  public boolean shows(SchemaVersion version) {
    return this == ALL || version.isDeleted() == (this == DELETED);
  }
}
