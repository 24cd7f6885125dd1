package milena.kafka.api.admin.topic;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import milena.broker.controller.ClusterCommands;
import milena.broker.controller.Controller;
import milena.common.Keyed;
import milena.common.Outcome;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.Duplicates;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DeleteTopics by name or id, and responds when this node's image no longer has the topics.
 */
record DeleteTopicsHandler(
    ImageSource images,
    EffectiveSettings settings,
    ControllerClient controller,
    ImageWaits waits,
    MutationAdmission admission,
    OffsetsTopicGuard guard)
    implements ApiHandler<DeleteTopicsRequestData> {
  private static final int THROTTLED_SINCE_VERSION = 5;

  @Override
  public CompletionStage<DeleteTopicsResponseData> handle(
      RequestContext context, DeleteTopicsRequestData request) {
    DeleteTopicsResponseData response = new DeleteTopicsResponseData();
    Map<Uuid, String> doomed = new HashMap<>();
    List<DeleteTopicState> wanted = wanted(request);
    if (TaggedField.PURGE.isIn(request)) {
      long[] id = Arrays.copyOf(TaggedField.PURGE.getLongs(request), 2);
      return purge(new Uuid(id[0], id[1]), wanted, request.timeoutMs(), response);
    }
    List<DeleteTopicState> missing = new ArrayList<>();
    Map<Uuid, DeleteTopicState> requested = new HashMap<>();
    Set<Object> repeated = Duplicates.in(wanted, DeleteTopicsHandler::key);
    for (DeleteTopicState topic : wanted) {
      Outcome outcome = check(context.apiVersion(), topic, repeated);
      TopicImage image = outcome.ok() ? find(images.current(), topic) : null;
      if (!outcome.ok()) {
        Keyed.add(response.responses(), result(topic.name(), topic.topicId(), outcome));
      } else if (image == null) {
        missing.add(topic);
      } else if (doomed.put(image.id(), image.name()) != null) {
        doomed.remove(image.id());
        Keyed.add(
            response.responses(),
            result(
                image.name(),
                image.id(),
                Outcome.of(Errors.INVALID_REQUEST, "The topic is named twice.")));
      } else {
        requested.put(image.id(), topic);
      }
    }
    return admission
        .admit(
            context,
            List.copyOf(doomed.keySet()),
            this::partitions,
            THROTTLED_SINCE_VERSION,
            request.timeoutMs(),
            id ->
                Keyed.add(
                    response.responses(), result(doomed.get(id), id, MutationAdmission.REJECTED)))
        .thenCompose(admitted -> withoutGuarded(admitted, response))
        .thenCompose(admitted -> delete(admitted, doomed, request.timeoutMs(), response))
        .thenCompose(
            replaced -> {
              replaced.forEach(id -> missing.add(requested.get(id)));
              return confirmMissing(missing, request.timeoutMs(), response);
            })
        .thenApply(done -> response);
  }

  private CompletionStage<List<Uuid>> withoutGuarded(
      List<Uuid> ids, DeleteTopicsResponseData response) {
    TopicImage offsets = images.current().topic(Topic.GROUP_METADATA_TOPIC_NAME);
    if (offsets == null || !ids.contains(offsets.id())) {
      return CompletableFuture.completedFuture(ids);
    }
    return guard
        .check(offsets)
        .thenApply(
            outcome -> {
              if (outcome.ok()) {
                return ids;
              }
              Keyed.add(response.responses(), result(offsets.name(), offsets.id(), outcome));
              return ids.stream().filter(id -> !id.equals(offsets.id())).toList();
            });
  }

  /**
   * A client takes an unknown topic for a deleted one, but this node's image may be outdated. If
   * the topic exists after all, the client retries, and is then authorized for it.
   */
  private CompletionStage<Void> confirmMissing(
      List<DeleteTopicState> missing, int timeoutMs, DeleteTopicsResponseData response) {
    if (missing.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return controller
        .<Controller.TopicsDeleted>ask(
            timeoutMs, replyTo -> new Controller.DeleteTopics(List.of(), replyTo))
        .thenCompose(
            reply ->
                reply.sequence() < 0
                    ? CompletableFuture.completedFuture(null)
                    : waits.until(image -> image.lastSequence() >= reply.sequence(), timeoutMs))
        .thenAccept(
            current -> {
              for (DeleteTopicState topic : missing) {
                boolean isConfirmed = current != null && find(current, topic) == null;
                Outcome outcome = isConfirmed ? unknown(topic) : Outcome.of(Errors.NOT_CONTROLLER);
                Keyed.add(response.responses(), result(topic.name(), topic.topicId(), outcome));
              }
            });
  }

  private CompletionStage<DeleteTopicsResponseData> purge(
      Uuid id, List<DeleteTopicState> wanted, int timeoutMs, DeleteTopicsResponseData response) {
    // With an id, the permission check may have been for another topic than the named one.
    Set<String> names =
        wanted.stream()
            .filter(topic -> topic.name() != null && topic.topicId().equals(Uuid.ZERO_UUID))
            .map(DeleteTopicState::name)
            .collect(Collectors.toSet());
    return controller
        .<ClusterCommands.GracePeriodsEnded>ask(
            timeoutMs, replyTo -> new ClusterCommands.PurgeTopic(id, names, replyTo))
        .thenApply(
            reply -> {
              for (String name : names) {
                Keyed.add(response.responses(), result(name, Uuid.ZERO_UUID, reply.outcome()));
              }
              return response;
            });
  }

  private int partitions(Uuid id) {
    TopicImage topic = images.current().topic(id);
    return topic == null ? 0 : topic.partitions().size();
  }

  /** Returns the ids that the controller no longer knows; their names may have new topics. */
  private CompletionStage<List<Uuid>> delete(
      List<Uuid> ids, Map<Uuid, String> names, int timeoutMs, DeleteTopicsResponseData response) {
    if (ids.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return controller
        .<Controller.TopicsDeleted>ask(
            timeoutMs, replyTo -> new Controller.DeleteTopics(ids, replyTo))
        .thenCompose(
            reply -> {
              List<Uuid> gone = new ArrayList<>();
              List<Uuid> unknown = new ArrayList<>();
              for (int i = 0; i < ids.size(); i++) {
                Uuid id = ids.get(i);
                Outcome outcome = reply.outcomes().get(i);
                if (outcome.toError() == Errors.UNKNOWN_TOPIC_ID) {
                  unknown.add(id);
                } else {
                  Keyed.add(response.responses(), result(names.get(id), id, outcome));
                }
                if (outcome.ok()) {
                  gone.add(id);
                }
              }
              return waits
                  .until(image -> gone.stream().allMatch(id -> image.topic(id) == null), timeoutMs)
                  .thenApply(image -> unknown);
            });
  }

  private static List<DeleteTopicState> wanted(DeleteTopicsRequestData request) {
    List<DeleteTopicState> wanted = new ArrayList<>(request.topics());
    for (String name : request.topicNames()) {
      wanted.add(new DeleteTopicState().setName(name));
    }
    return wanted;
  }

  private static Object key(DeleteTopicState topic) {
    return topic.name() == null ? topic.topicId() : topic.name();
  }

  private Outcome check(short version, DeleteTopicState topic, Set<Object> repeated) {
    boolean byId = !topic.topicId().equals(Uuid.ZERO_UUID);
    if (!settings.broker().topics().deletable()) {
      return version < 3
          ? Outcome.of(Errors.INVALID_REQUEST, "Topic deletion is disabled.")
          : Outcome.of(Errors.TOPIC_DELETION_DISABLED);
    }
    if (topic.name() == null && !byId) {
      return Outcome.of(Errors.INVALID_REQUEST, "Neither topic name nor id were specified.");
    }
    if (topic.name() != null && byId) {
      return Outcome.of(
          Errors.INVALID_REQUEST, "You may not specify both topic name and topic id.");
    }
    if (repeated.contains(key(topic))) {
      return Outcome.of(
          Errors.INVALID_REQUEST, byId ? "Duplicate topic id." : "Duplicate topic name.");
    }
    return Outcome.SUCCESS;
  }

  private static TopicImage find(ClusterImage image, DeleteTopicState topic) {
    return topic.name() == null ? image.topic(topic.topicId()) : image.topic(topic.name());
  }

  private static Outcome unknown(DeleteTopicState topic) {
    return Outcome.of(
        topic.name() == null ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  private static DeletableTopicResult result(String name, Uuid id, Outcome outcome) {
    return new DeletableTopicResult()
        .setName(name)
        .setTopicId(id)
        .setErrorCode(outcome.errorCode())
        .setErrorMessage(outcome.message());
  }
}
