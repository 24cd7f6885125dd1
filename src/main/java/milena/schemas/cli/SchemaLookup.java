package milena.schemas.cli;

import java.util.Optional;
import java.util.Properties;
import milena.cli.client.ClusterOptions;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.view.RecordEncoder;

/**
 * Finds the schemas for records. Its methods throw {@code InvalidSchema} or {@code CommandFailure}.
 */
interface SchemaLookup extends AutoCloseable {

  /** Uses the registry that the user named, or else the cluster's own schemas. */
  static SchemaLookup of(RegistryOption registry, ClusterOptions cluster) {
    Properties settings = registry.settings(cluster);
    return registry
        .url(cluster)
        .map(url -> new RegistryConnector(url, settings, cluster.timeoutSeconds()))
        .<SchemaLookup>map(connector -> new RestLookup(new RegistryClient(connector)))
        .orElseGet(() -> new TopicLookup(cluster));
  }

  Optional<ParsedSchema> namedBy(Framing framing, String subject);

  Optional<RecordEncoder> latest(String subject);

  @Override
  default void close() {}
}
