package milena.it.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import milena.it.fixture.Await;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Plays the members of classic groups. A JoinGroup response waits for all members, so they rejoin
 * as soon as a rebalance starts, and no group is left preparing one between two operations.
 */
final class Rebalances {
  private record Member(String group, String name, Operation join) {}

  private final Session session;
  private final Map<List<String>, Member> members = new LinkedHashMap<>();

  Rebalances(Session session) {
    this.session = session;
  }

  static Variable leader(String group) {
    return Variable.learned("leader of group " + group, "");
  }

  JsonNode join(String group, String name, Operation join) {
    CompletableFuture<JsonNode> pending = session.callAsync(join);
    List<Member> others =
        members.values().stream()
            .filter(other -> other.group().equals(group) && !other.name().equals(name))
            .toList();
    Await.until(
        "a response follows " + join,
        () -> {
          rejoinIfAwaited(others);
          return others.isEmpty() || pending.isDone();
        });
    JsonNode response = pending.join();
    Operation again = join.with("member_id", GroupOperations.memberId(group, name));
    learn(new Member(group, name, again), response);
    return Session.error(response) == Errors.MEMBER_ID_REQUIRED
        ? join(group, name, again)
        : response;
  }

  /** Completes the rebalances that other requests than JoinGroup have started. */
  void complete() {
    rejoinIfAwaited(List.copyOf(members.values()));
  }

  private void rejoinIfAwaited(List<Member> candidates) {
    List<Member> awaited = candidates.stream().filter(this::isAwaited).toList();
    var responses = awaited.stream().map(member -> session.callAsync(member.join())).toList();
    for (int i = 0; i < awaited.size(); i++) {
      learn(awaited.get(i), responses.get(i).join());
    }
  }

  private boolean isAwaited(Member member) {
    Operation heartbeat =
        Operation.of(
            ApiKeys.HEARTBEAT,
            "group_id",
            member.group(),
            "member_id",
            GroupOperations.memberId(member.group(), member.name()),
            "generation_id",
            GroupOperations.epoch(member.group(), member.name()));
    return Session.error(session.call(heartbeat.to(member.join().broker())))
        == Errors.REBALANCE_IN_PROGRESS;
  }

  private void learn(Member member, JsonNode response) {
    String id = response.path("member_id").asText();
    Variable memberId = GroupOperations.memberId(member.group(), member.name());
    switch (Session.error(response)) {
      case NONE -> {
        members.put(List.of(member.group(), member.name()), member);
        memberId.set(session, id);
        session.names().alias(id, member.name());
        GroupOperations.epoch(member.group(), member.name())
            .set(session, response.path("generation_id").asInt());
        leader(member.group()).set(session, response.path("leader").asText());
      }
      case MEMBER_ID_REQUIRED -> memberId.set(session, id);
      case UNKNOWN_MEMBER_ID -> memberId.set(session, "");
      default -> {}
    }
  }
}
