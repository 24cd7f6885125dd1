package milena.kafka.api.streams;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.group.streams.Topology.InternalTopic;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The topics that an application's members ask for with each heartbeat. */
public class InternalTopicCreationTest extends JUnitSuite {
  private static final int PAUSE_MS = 10_000;

  private final List<String> created = new ArrayList<>();
  private final CompletableFuture<CreateTopicsResponseData> reply = new CompletableFuture<>();
  private Set<String> forbidden = Set.of();
  private long nowMs;

  private final InternalTopicCreation creation =
      new InternalTopicCreation(
          new ApiHandler<CreateTopicsRequestData>() {
            @Override
            public CompletionStage<CreateTopicsResponseData> handle(
                RequestContext context, CreateTopicsRequestData request) {
              request
                  .topics()
                  .forEach(
                      topic ->
                          created.add(
                              topic.name()
                                  + " "
                                  + topic.numPartitions()
                                  + " "
                                  + topic.replicationFactor()));
              return reply;
            }
          },
          (context, names) ->
              Set.copyOf(names.stream().filter(name -> !forbidden.contains(name)).toList()),
          () -> nowMs);

  private CompletableFuture<Map<String, String>> ask(String... names) {
    List<InternalTopic> topics = new ArrayList<>();
    for (String name : names) {
      topics.add(new InternalTopic(name, 3, (short) 0, Collections.emptySortedMap()));
    }
    return creation
        .create(RequestContexts.of(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0), topics, PAUSE_MS)
        .<Map<String, String>>thenApply(failures -> failures)
        .toCompletableFuture();
  }

  private void respond(Errors error, String... names) {
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    for (String name : names) {
      response
          .topics()
          .add(
              new CreatableTopicResult()
                  .setName(name)
                  .setErrorCode(error.code())
                  .setErrorMessage(error == Errors.NONE ? null : "No."));
    }
    reply.complete(response);
  }

  @Test
  public void membersThatAskTogetherGetOneTopic() {
    CompletableFuture<Map<String, String>> first = ask("a", "b");
    ask("b", "c");
    assertEquals(List.of("a 3 -1", "b 3 -1", "c 3 -1"), created);
    respond(Errors.NONE, "a", "b", "c");
    assertEquals(Map.of(), first.join());
  }

  @Test
  public void aFailureIsToldAndHoldsBackTheNextAttempt() {
    respond(Errors.INVALID_REPLICATION_FACTOR, "a");
    assertEquals(Map.of("a", "No."), ask("a").join());
    nowMs += PAUSE_MS - 1;
    assertEquals(Map.of("a", "No."), ask("a").join());
    assertEquals(1, created.size());
    nowMs += 1;
    ask("a").join();
    assertEquals(2, created.size());
  }

  @Test
  public void aClientGetsNoTopicThatItMayNotCreate() {
    forbidden = Set.of("a");
    respond(Errors.NONE, "b");
    assertEquals(Set.of("a"), ask("a", "b").join().keySet());
    assertEquals(List.of("b 3 -1"), created);
  }
}
