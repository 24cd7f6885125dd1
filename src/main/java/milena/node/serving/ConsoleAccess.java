package milena.node.serving;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.common.Problem;
import milena.common.config.LogConfig;
import milena.http.console.ClusterAccess;
import milena.http.console.ReachableImage;
import milena.http.console.TopicSchemas;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.Access;
import milena.kafka.api.wiring.ApiTable;
import milena.metadata.ClusterImage;
import milena.node.actors.NodeCore;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Gives a console user authorized access to the cluster. The console's requests travel over
 * internal links without authorization, so this class first applies the checks of Kafka's APIs.
 *
 * @param authorizer empty if the user may do everything
 * @param connection stands for the user's, which has none
 */
record ConsoleAccess(
    NodeCore core,
    Function<ClusterAccess, TopicSchemas> schemasOf,
    ReachableImage images,
    BrokerLink link,
    ApiTable apis,
    Optional<Authorizer> authorizer,
    InProcessConnection connection)
    implements ClusterAccess {

  @Override
  public ClusterImage image() {
    return images.get();
  }

  @Override
  public List<Problem> problems() {
    return core.problems().all();
  }

  @Override
  public LogConfig settingsOf(String topic) {
    return core.settings().topic(image(), topic);
  }

  @Override
  public TopicSchemas schemas() {
    return schemasOf.apply(this);
  }

  @Override
  public Set<String> allowed(AclOperation operation, ResourceType type, Collection<String> names) {
    return authorizer
        .map(each -> new Access(each, user()))
        .map(access -> access.visible(operation, type, names))
        .orElseGet(() -> new LinkedHashSet<>(names));
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    ApiHandler<ApiMessage> remote =
        (context, passed) -> link.call(broker, passed, version, timeout);
    return connection.call(
        api -> onCopies(apis.inFrontOf(api, remote, authorizer)), request, version, timeout);
  }

  /**
   * The checks take denied items out of a request's lists, so they get a request as the network
   * would bring it. {@code duplicate()} would lose its tags.
   */
  private static ApiHandler<ApiMessage> onCopies(ApiHandler<ApiMessage> checked) {
    return (context, request) -> {
      short version = context.apiVersion();
      ApiMessage copy = context.api().messageType.newRequest();
      copy.read(MessageUtil.toByteBufferAccessor(request, version), version);
      return checked.handle(context, copy);
    };
  }

  @Override
  public String listener() {
    return connection.listenerName();
  }

  @Override
  public RequestContext user() {
    return connection.context();
  }

  @Override
  public CompletionStage<ReadResponse> read(int leader, ReadRequest request) {
    return link.read(leader, request);
  }
}
