package milena.balancer.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.balancer.api.BalancerQuery;
import milena.balancer.core.BalancerMetrics;
import milena.balancer.core.BalancerRounds;
import milena.balancer.core.BalancerStatus;
import milena.balancer.core.OperatorThrottles;
import milena.balancer.runtime.Balancer;
import milena.broker.controller.BalancerCommands.BalancerChanged;
import milena.broker.controller.BalancerCommands.ChangeBalancer;
import milena.client.BrokerClient;
import milena.common.Amounts;
import milena.common.Problem;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.TaggedJson;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerState;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Serves the balancer's requests on a broker, and starts its actor when it is first needed. */
public final class NodeBalancer implements NodeFeature {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(25);
  private static final String THROTTLE = "forgotten throttle";

  private final CompletionStage<? extends BrokerClient> link;
  private final CompletableFuture<NodeCore> core = new CompletableFuture<>();
  private final CompletableFuture<Void> needed = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<Balancer.Command>> actor;
  private volatile BalancerStatus status = BalancerStatus.IDLE;
  private long checkedSequence = -1;

  /**
   * @param link reaches all brokers, once this one serves clients
   */
  public NodeBalancer(CompletionStage<? extends BrokerClient> link) {
    this.link = link;
    this.actor = needed.thenCompose(any -> core).thenCombine(link, this::spawn);
  }

  private ActorRef<Balancer.Command> spawn(NodeCore node, BrokerClient brokers) {
    Balancer.Setup setup =
        new Balancer.Setup(
            node.config().nodeId(),
            node.images(),
            node.settings(),
            node.controllerClient(),
            brokers,
            now -> status = now);
    return node.system()
        .systemActorOf(
            Balancer.create(setup), "balancer", DispatcherSelector.fromConfig(NodeCore.BLOCKING));
  }

  @Override
  public void startBroker(BrokerParts broker, Map<String, BrokerImage.Endpoint> advertised) {
    NodeCore node = broker.core();
    core.complete(node);
    node.metrics().add(samples -> BalancerMetrics.read(status, samples));
    node.onConfigChange(
        image -> {
          if (node.settings().broker(image).balancer().isEnabled()
              || BalancerState.of(image).hasWork()) {
            tell(Balancer.Tick.WAKE);
          }
        });
  }

  @Override
  public void check(ClusterImage image) {
    NodeCore node = core.getNow(null);
    if (node == null || image.lastSequence() == checkedSequence) {
      return;
    }
    checkedSequence = image.lastSequence();
    int self = node.config().nodeId();
    Set<String> topics =
        BalancerRounds.responsible(image) == self ? OperatorThrottles.forgotten(image) : Set.of();
    if (topics.isEmpty()) {
      node.problems().end(THROTTLE, "No replication throttle is left behind any more.");
    } else {
      String text =
          ("The replication of %s is still throttled, although its reassignments have ended. That slows down a replica that has to catch up."
                  + " Run: milena reassign status --clear-throttle")
              .formatted(Amounts.firstOf(topics));
      node.problems().report(THROTTLE, new Problem(Problem.Kind.THROTTLE, Problem.CLUSTER, text));
    }
  }

  private void tell(Balancer.Command command) {
    needed.complete(null);
    actor.thenAccept(ref -> ref.tell(command));
  }

  @Override
  public Map<TaggedField, ApiHandler<ApiMessage>> taggedHandlers() {
    TaggedJson fields = BalancerQuery.FIELDS;
    return Map.of(
        TaggedField.BALANCER_QUERY,
        (caller, request) ->
            core.thenCompose(node -> describe(node, fields.requestIn(request, BalancerQuery.class)))
                .handle(
                    (result, failure) ->
                        fields.queryResponse(TaggedJson.outcomeOf(failure), result)),
        TaggedField.BALANCER_CHANGE,
        (caller, request) ->
            core.thenCompose(node -> change(node, fields.requestIn(request, BalancerChange.class)))
                .handle(
                    (done, failure) -> fields.changeResponse(TaggedJson.outcomeOf(failure), "")));
  }

  private CompletionStage<BalancerStatus> describe(NodeCore node, BalancerQuery query) {
    int responsible = BalancerRounds.responsible(node.images().current());
    if (query.isForwarded() || responsible < 0 || responsible == node.config().nodeId()) {
      CompletableFuture<BalancerStatus> reply = new CompletableFuture<>();
      tell(new Balancer.Describe(query.isDryRun(), reply));
      return reply
          .completeOnTimeout(null, QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .thenApply(
              found ->
                  Optional.ofNullable(found)
                      .orElseThrow(
                          () ->
                              Errors.REQUEST_TIMED_OUT.exception(
                                  "The balancer did not respond in time.")));
    }
    ApiMessage forwarded =
        BalancerQuery.FIELDS.queryRequest(new BalancerQuery(query.isDryRun(), true));
    return link.thenCompose(
            brokers ->
                brokers.call(responsible, forwarded, TaggedJson.QUERY_VERSION, QUERY_TIMEOUT))
        .thenApply(response -> BalancerQuery.FIELDS.resultIn(response, BalancerStatus.class));
  }

  private static CompletionStage<Void> change(NodeCore node, BalancerChange change) {
    return node.controllerClient()
        .<BalancerChanged>ask(
            (int) QUERY_TIMEOUT.toMillis(), replyTo -> new ChangeBalancer(change, replyTo))
        .thenAccept(reply -> reply.outcome().requireOk());
  }
}
