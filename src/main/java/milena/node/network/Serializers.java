package milena.node.network;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import java.util.Set;

/** Removes unused Akka serializers, since creating them all slows a start. */
final class Serializers {
  private static final String BY_NAME = "akka.actor.serializers";
  private static final String BY_CLASS = "akka.actor.serialization-bindings";

  private static final Set<String> UNUSED =
      Set.of(
          "akka-cluster-client",
          "akka-persistence-query",
          "akka-pubsub",
          "akka-stream-ref",
          "daemon-create",
          "jackson-cbor-264",
          "jackson-json",
          "proto",
          "reliable-delivery",
          "replicated-event-sourcing");

  private Serializers() {}

  /** Returns the configuration without unused serializers and their bindings. */
  static Config onlyUsed(Config config) {
    ConfigObject names = config.getObject(BY_NAME);
    for (String name : UNUSED) {
      names = names.withoutKey(name);
    }
    ConfigObject all = config.getObject(BY_CLASS);
    ConfigObject bound = all;
    for (String className : all.keySet()) {
      if (UNUSED.contains(String.valueOf(all.get(className).unwrapped()))) {
        bound = bound.withoutKey(className);
      }
    }
    return config.withValue(BY_NAME, names).withValue(BY_CLASS, bound);
  }
}
