package milena.mirror.api;

import milena.metadata.MirrorOptions;

/**
 * Requests a change of a source or its mirrors. It needs ALTER on the cluster.
 *
 * @param topics a pattern; empty if the action has none
 * @param options null unless the action is {@link Action#START}
 */
public record MirrorChange(Action action, String source, String topics, MirrorOptions options) {
  /** The result of ADOPT lists the adopted topics. The other results are empty lists. */
  public enum Action {
    START,
    PROMOTE,
    PROMOTE_ALL,
    ADOPT,
    END
  }

  public static MirrorChange of(Action action, String source, String topics) {
    return new MirrorChange(action, source, topics, null);
  }

  /** The text for the change log. */
  public String description() {
    return switch (action) {
      case START -> "started the mirror source %s with %s".formatted(source, options);
      case PROMOTE ->
          "promoted the mirrors of the source %s that match %s".formatted(source, topics);
      case PROMOTE_ALL -> "promoted all mirrors of the source " + source;
      case ADOPT ->
          "made mirrors of the source %s from the topics that match %s".formatted(source, topics);
      case END -> "ended the mirror source " + source;
    };
  }
}
