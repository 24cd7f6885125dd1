package milena.http.console;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.common.Problem;
import milena.common.config.LogConfig;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Accesses the cluster with one user's permissions. Calls that the user may not make are rejected
 * as by Kafka. The node implements this interface. Thread-safe.
 */
public interface ClusterAccess extends BrokerClient {
  /** Brokers that are down are fenced in it, even if the controllers can't decide that. */
  ClusterImage image();

  /** The current problems of all nodes, whoever the user is; the same list until they change. */
  List<Problem> problems();

  /** The topic's effective settings. */
  LogConfig settingsOf(String topic);

  /** Returns the schemas that the user may read, for one request. */
  TopicSchemas schemas();

  /** Returns the named resources on which the user may perform this operation. */
  Set<String> allowed(AclOperation operation, ResourceType type, Collection<String> names);

  /** Whether the user may do this to one resource. */
  default boolean may(AclOperation operation, ResourceType type, String name) {
    return !allowed(operation, type, List.of(name)).isEmpty();
  }

  /** The name of the listener that the user would connect to. */
  String listener();

  @Override
  default Duration defaultTimeout() {
    return Duration.ofSeconds(10);
  }

  /** The user, for features that authorize and log their own changes. */
  RequestContext user();

  /** Empty if the user may do everything. */
  Optional<Authorizer> authorizer();

  /** Reads records from the partition's leader; needs no permission by itself. */
  CompletionStage<ReadResponse> read(int leader, ReadRequest request);
}
