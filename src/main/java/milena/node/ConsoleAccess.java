package milena.node;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.Problem;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.http.console.ClusterAccess;
import milena.http.console.ReachableImage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.Connection;
import milena.kafka.api.RequestBody;
import milena.kafka.api.RequestContext;
import milena.kafka.api.changes.ChangeLog;
import milena.kafka.api.permission.Access;
import milena.kafka.api.security.Permissions;
import milena.metadata.ClusterImage;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * The cluster as a user of the console may see it. Requests go to brokers inside the cluster, where
 * nobody is refused, so they pass the checks of Kafka's APIs here first.
 */
final class ConsoleAccess implements ClusterAccess {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final NodeParts parts;
  private final ReachableImage images;
  private final BrokerLink link;
  private final Optional<Authorizer> authorizer;
  private final Connection connection;
  private final String listener;

  /**
   * @param authorizer empty if the user may do everything
   * @param connection stands for the user's, which has none
   * @param listener the one whose clients the console lets in
   */
  ConsoleAccess(
      NodeParts parts,
      ReachableImage images,
      BrokerLink link,
      Optional<Authorizer> authorizer,
      Connection connection,
      String listener) {
    this.listener = listener;
    this.parts = parts;
    this.images = images;
    this.link = link;
    this.authorizer = authorizer;
    this.connection = connection;
  }

  @Override
  public ClusterImage image() {
    return images.get();
  }

  @Override
  public List<Problem> problems() {
    return parts.problems().all();
  }

  @Override
  public LogConfig settingsOf(String topic) {
    return parts.settings().topic(image(), topic);
  }

  @Override
  public Set<String> allowed(AclOperation operation, ResourceType type, Collection<String> names) {
    return authorizer
        .map(each -> new Access(each, context(ApiKeys.METADATA, (short) 0)))
        .map(access -> access.visible(operation, type, names))
        .orElseGet(() -> new LinkedHashSet<>(names));
  }

  @Override
  public String listener() {
    return listener;
  }

  @Override
  public CompletionStage<ApiMessage> ask(int broker, ApiMessage request, short version) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    ApiHandler<ApiMessage> remote = ChangeLog.around(new Forwarded(api, broker, link));
    try {
      return serve(
          authorizer.<ApiHandler<?>>map(each -> guarded(each, remote)).orElse(remote),
          context(api, version),
          request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private ApiHandler<?> guarded(Authorizer by, ApiHandler<ApiMessage> handler) {
    return new Permissions(by, parts.images(), () -> false).around(List.of(handler)).get(0);
  }

  @SuppressWarnings("unchecked") // The handler was made for this message.
  private static CompletionStage<ApiMessage> serve(
      ApiHandler<?> handler, RequestContext context, ApiMessage request) {
    return ((ApiHandler<ApiMessage>) handler).handle(context, request).thenApply(answer -> answer);
  }

  private RequestContext context(ApiKeys api, short version) {
    return new RequestContext(
        connection, api, version, 0, connection.id(), System.nanoTime(), RequestBody.NONE);
  }

  @Override
  public CompletionStage<Chunk> read(
      int leader, TopicIdPartition partition, long offset, int maxBytes) {
    return link.read(leader, new ReadRequest(partition, offset, maxBytes, 0, false))
        .thenApply(answer -> new Chunk(answer.error(), answer.highWatermark(), answer.records()));
  }

  /** An API of another broker, or of this one. */
  private record Forwarded(ApiKeys api, int broker, BrokerLink link)
      implements ApiHandler<ApiMessage> {
    @Override
    public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
      return link.call(broker, request, context.apiVersion(), TIMEOUT);
    }
  }
}
