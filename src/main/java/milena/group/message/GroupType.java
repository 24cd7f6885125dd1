package milena.group.message;

import java.util.Locale;

/**
 * Lists the group types. All types share one namespace, the coordinators and the offset storage.
 */
public enum GroupType {
  CLASSIC,
  CONSUMER,
  SHARE,
  STREAMS;

  private final String displayName = name().toLowerCase(Locale.ROOT);

  /** The name in ListGroups. */
  public String displayName() {
    return displayName;
  }

  /** Whether an empty group of this kind gives way to one of the other kind, with its offsets. */
  public boolean givesWayTo(GroupType other) {
    return this != SHARE && other != SHARE && (this == CLASSIC || other == CLASSIC);
  }
}
