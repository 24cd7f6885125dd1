package milena.broker.group;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.coordinator.Coordinators;
import milena.common.config.GroupsConfig;
import milena.group.GroupView;
import milena.group.message.GroupRequest;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Refused;
import org.apache.kafka.common.protocol.Errors;

/** The consumer groups that this node coordinates. */
public final class GroupCoordinators extends Coordinators<GroupRequest, GroupResponse, GroupView> {
  public GroupCoordinators(GroupsConfig config, GroupContext context) {
    super(new GroupKind(config, context));
  }

  /**
   * Asks a group and converts its answer or error to a response.
   *
   * @param answered the expected type of answer
   */
  public <R extends GroupResponse, T> CompletionStage<T> ask(
      String groupId,
      GroupRequest request,
      Class<R> answered,
      Function<R, T> onAnswer,
      Function<Errors, T> onRefusal) {
    return askForReason(
        groupId, request, answered, onAnswer, refused -> onRefusal.apply(refused.error()));
  }

  /** The same for APIs whose responses say why the request was refused. */
  public <R extends GroupResponse, T> CompletionStage<T> askForReason(
      String groupId,
      GroupRequest request,
      Class<R> answered,
      Function<R, T> onAnswer,
      Function<Refused, T> onRefusal) {
    return ask(groupId, request)
        .thenApply(
            response ->
                response instanceof Refused refused
                    ? onRefusal.apply(refused)
                    : onAnswer.apply(answered.cast(response)));
  }
}
