package milena.kafka.authorization;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.kafka.api.Responses;
import milena.metadata.AclImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Supplies ACLs to a plugin that keeps them in the cluster's metadata, as subclasses of Kafka's
 * StandardAuthorizer do. This class uses reflection, because their interface is in a jar that only
 * nodes with plugins have on their class path. Thread-safe.
 */
final class PluginAcls {
  private static final String PACKAGE = "org.apache.kafka.metadata.authorizer.";

  private final Authorizer plugin;
  private final ImageSource images;
  private final Class<?> api;
  private final Class<?> ruleType;

  /** The plugin knows ACLs by ids, which needn't outlast it. */
  private final Map<AclBinding, Uuid> ids = new HashMap<>();

  /** Null before the first update. */
  private volatile AclImage told;

  private PluginAcls(Authorizer plugin, ImageSource images) throws ClassNotFoundException {
    this.plugin = plugin;
    this.images = images;
    this.api = type("ClusterMetadataAuthorizer");
    this.ruleType = type("StandardAcl");
  }

  /** Lets the plugin change ACLs through {@code store}; empty for another kind of plugin. */
  static Optional<PluginAcls> of(Authorizer plugin, ImageSource images, AclAuthorizer store) {
    try {
      PluginAcls rules = new PluginAcls(plugin, images);
      if (!rules.api.isInstance(plugin)) {
        return Optional.empty();
      }
      Class<?> mutator = rules.type("AclMutator");
      rules.tell(
          "setAclMutator",
          List.of(mutator),
          Proxy.newProxyInstance(
              mutator.getClassLoader(), new Class<?>[] {mutator}, changing(store)));
      return Optional.of(rules);
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    }
  }

  @SuppressWarnings("unchecked") // the interface declares these lists
  private static InvocationHandler changing(AclAuthorizer store) {
    return (proxy, method, arguments) ->
        switch (method.getName()) {
          case "createAcls" ->
              Responses.all(store.createAcls(null, (List<AclBinding>) arguments[1]))
                  .toCompletableFuture();
          case "deleteAcls" ->
              Responses.all(store.deleteAcls(null, (List<AclBindingFilter>) arguments[1]))
                  .toCompletableFuture();
          default -> method.invoke(store, arguments); // those of Object
        };
  }

  /** Tells the plugin how the ACLs have changed since the last call. */
  void update() {
    if (images.current().security().acls() != told) {
      synchronized (this) {
        AclImage image = images.current().security().acls();
        if (image != told) {
          tellChanges(new HashSet<>(image.find(AclBindingFilter.ANY)));
          told = image;
        }
      }
    }
  }

  private void tellChanges(Set<AclBinding> rules) {
    if (told == null) {
      Map<Uuid, Object> all = new HashMap<>();
      rules.forEach(rule -> all.put(ids.computeIfAbsent(rule, any -> Uuid.randomUuid()), of(rule)));
      tell("loadSnapshot", List.of(Map.class), all);
      tell("completeInitialLoad", List.of());
      return;
    }
    for (AclBinding rule : List.copyOf(ids.keySet())) {
      if (!rules.remove(rule)) {
        tell("removeAcl", List.of(Uuid.class), ids.get(rule));
        ids.remove(rule);
      }
    }
    for (AclBinding rule : rules) {
      Uuid id = Uuid.randomUuid();
      tell("addAcl", List.of(Uuid.class, ruleType), id, of(rule));
      ids.put(rule, id);
    }
  }

  private Class<?> type(String name) throws ClassNotFoundException {
    return Class.forName(PACKAGE + name, false, plugin.getClass().getClassLoader());
  }

  private Object of(AclBinding rule) {
    return call(ruleType, null, "fromAclBinding", List.of(AclBinding.class), rule);
  }

  private void tell(String method, List<Class<?>> types, Object... arguments) {
    call(api, plugin, method, types, arguments);
  }

  private static Object call(
      Class<?> type, Object target, String method, List<Class<?>> types, Object... arguments) {
    try {
      return type.getMethod(method, types.toArray(Class<?>[]::new)).invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IllegalStateException(
          "The authorizer's " + method + " has failed: " + cause, cause);
    }
  }
}
