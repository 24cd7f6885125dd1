package milena.mirror.core;

import java.util.Objects;

/**
 * One result of comparing this cluster with a source. It travels as JSON.
 *
 * @param text a sentence for the operator, with the remedy
 */
public record Difference(Kind kind, Verdict verdict, String text) {
  /** What a difference means for each step of a migration, from the gravest on. */
  public enum Verdict {
    /** Records or commits are still to be copied. */
    BLOCKING,
    /** Waiting may not help, so the operator must fix it, or accept it with {@code --yes}. */
    ACCEPTABLE,
    NOTE
  }

  /** The last release fails on a name that it doesn't know. */
  public enum Kind {
    /** A part of the comparison has failed, or the source may hide something. */
    UNKNOWN(Verdict.BLOCKING),
    TOPIC(Verdict.ACCEPTABLE),
    RECORDS(Verdict.BLOCKING),
    TOMBSTONES(Verdict.ACCEPTABLE),
    OFFSETS(Verdict.ACCEPTABLE),
    RETENTION(Verdict.ACCEPTABLE),
    GROUP_STATE(Verdict.NOTE),
    ACTIVE_GROUP(Verdict.NOTE),
    PROMOTED_RETENTION(Verdict.NOTE),
    SKIPPED_OFFSETS(Verdict.NOTE),
    SET_ASIDE(Verdict.NOTE),
    SETTING(Verdict.NOTE),
    ACCESS(Verdict.NOTE),
    SCHEMAS(Verdict.NOTE);

    private final Verdict usual;

    Kind(Verdict usual) {
      this.usual = usual;
    }

    public Verdict usual() {
      return usual;
    }
  }

  /** The source has shown the mirror's user no selected group. */
  public static final Difference NO_GROUPS =
      new Difference(
          Kind.OFFSETS,
          Verdict.NOTE,
          "no committed offsets were compared, because the source lists no selected group for the mirror's user.");

  public Difference {
    Objects.requireNonNull(verdict);
  }

  public Difference(Kind kind, String text) {
    this(kind, kind.usual, text);
  }

  /** Whether a command fails because of this difference. */
  public boolean stops(boolean isAccepted) {
    return verdict == Verdict.BLOCKING || verdict == Verdict.ACCEPTABLE && !isAccepted;
  }

  /** A group can move after the promotion, but not after the source is removed. */
  public Difference atEnd() {
    return kind == Kind.GROUP_STATE || kind == Kind.ACTIVE_GROUP
        ? new Difference(kind, Verdict.ACCEPTABLE, text)
        : this;
  }
}
