package milena.mirror.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.mirror.runtime.MirrorContext;
import milena.mirror.runtime.MirrorRequests;
import milena.mirror.runtime.RunningSources;
import milena.mirror.runtime.SourceFiles;
import milena.mirror.runtime.source.MirrorResponses;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Runs mirroring on a broker that has a directory of sources. Without a source, it has no thread.
 */
public final class NodeMirrors implements NodeFeature {
  private final SourceFiles files;
  private final CompletionStage<? extends BrokerClient> link;
  private final CompletableFuture<RunningSources> sources = new CompletableFuture<>();
  private final CompletableFuture<MirrorRequests> requests = new CompletableFuture<>();

  /**
   * @param link reaches all brokers, once this one serves clients
   */
  public NodeMirrors(Path directory, CompletionStage<? extends BrokerClient> link) {
    this.files = new SourceFiles(directory);
    this.link = link;
  }

  @Override
  public Map<TaggedField, ApiHandler<ApiMessage>> taggedHandlers() {
    return Map.of(
        TaggedField.MIRROR_QUERY,
            (context, request) -> requests.thenCompose(ready -> ready.query(request)),
        TaggedField.MIRROR_CHANGE,
            (context, request) -> requests.thenCompose(ready -> ready.change(request)));
  }

  @Override
  public void startBroker(BrokerParts broker, Map<String, BrokerImage.Endpoint> advertised) {
    NodeCore core = broker.core();

    BrokerClient brokers =
        (id, request, version, timeout) ->
            link.thenCompose(open -> open.call(id, request, version, timeout));
    MirrorContext context =
        new MirrorContext(
            core.config().nodeId(),
            core.images(),
            broker.registry(),
            core.controllerClient(),
            brokers.withDefaultTimeout(Duration.ofMillis(MirrorResponses.TIMEOUT_MS)),
            core.problems(),
            core.forRequests());
    RunningSources running = new RunningSources(files, context);
    sources.complete(running);
    core.metrics()
        .add(samples -> running.current().values().forEach(each -> each.readMetrics(samples)));
    requests.complete(new MirrorRequests(context, files, running));
    core.onConfigChange(image -> running.current());
  }

  @Override
  public void check(ClusterImage image) {
    sources.join().checkHealth();
  }

  @Override
  public void stop() {
    requests.thenAccept(MirrorRequests::close);
    sources.thenAccept(RunningSources::close);
  }
}
