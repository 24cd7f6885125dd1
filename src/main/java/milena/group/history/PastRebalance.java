package milena.group.history;

import java.util.List;
import java.util.Locale;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupNotice.MemberName;

/**
 * Describes a rebalance to tools. They receive it as JSON, so the field names must not change.
 *
 * @param startMs milliseconds since 1970
 * @param durationMs until all members had their assignment; null while it is in progress
 * @param causes the change that started it, then changes that happened while it was in progress
 * @param omittedCauses the number of further changes
 */
public record PastRebalance(long startMs, Long durationMs, List<Cause> causes, int omittedCauses) {

  /** A {@link MemberChange} in words, so that a tool can show causes that it doesn't know. */
  public record Cause(
      String type,
      String text,
      String member,
      String instance,
      String client,
      String host,
      String reason,
      String setting) {
    private static final MemberName NOBODY = new MemberName(null, null, null, null);

    /** Every new Java consumer gives this reason, so it would only hide the others. */
    private static final String SECOND_JOIN = "need to re-join with the given member-id";

    static Cause of(MemberChange change) {
      MemberName member = change.member() == null ? NOBODY : change.member();
      boolean isRoutine = change.reason() != null && change.reason().startsWith(SECOND_JOIN);
      return new Cause(
          change.cause().name().toLowerCase(Locale.ROOT),
          change.cause().text(),
          member.memberId(),
          member.instanceId(),
          member.clientId(),
          member.host(),
          isRoutine ? null : change.reason(),
          change.setting());
    }
  }
}
