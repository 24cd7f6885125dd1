package milena.kafka.authorization;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Calls a configured authorizer plugin as Apache Kafka's broker does. Thread-safe. */
public final class PluginAuthorizer implements Authorizer {
  private final Authorizer plugin;

  /** Null if the plugin keeps its ACLs elsewhere. */
  private final PluginAcls rules;

  /**
   * @param store changes the ACLs in the cluster's metadata, if the plugin keeps them there
   */
  public PluginAuthorizer(Authorizer plugin, ImageSource images, AclAuthorizer store) {
    this.plugin = plugin;
    this.rules = PluginAcls.of(plugin, images, store).orElse(null);
  }

  private Authorizer current() {
    if (rules != null) {
      rules.update();
    }
    return plugin;
  }

  private static AuthorizableRequestContext kafkas(AuthorizableRequestContext context) {
    return context instanceof RequestContext own ? own.forPlugins() : context;
  }

  @Override
  public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo serverInfo) {
    Map<Endpoint, ? extends CompletionStage<Void>> ready = plugin.start(serverInfo);
    current();
    return ready;
  }

  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext context, List<Action> actions) {
    return current().authorize(kafkas(context), actions);
  }

  @Override
  public AuthorizationResult authorizeByResourceType(
      AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
    return current().authorizeByResourceType(kafkas(context), operation, type);
  }

  @Override
  public List<? extends CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext context, List<AclBinding> created) {
    return plugin.createAcls(kafkas(context), created);
  }

  @Override
  public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext context, List<AclBindingFilter> filters) {
    return plugin.deleteAcls(kafkas(context), filters);
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    return current().acls(filter);
  }

  @Override
  public int aclCount() {
    return current().aclCount();
  }

  @Override
  public void configure(Map<String, ?> configs) {
    plugin.configure(configs);
  }

  @Override
  public void close() throws IOException {
    plugin.close();
  }
}
