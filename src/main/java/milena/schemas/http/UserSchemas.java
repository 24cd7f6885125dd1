package milena.schemas.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import milena.common.ValidationConfig;
import milena.http.console.BrokerQueries;
import milena.http.console.ClusterAccess;
import milena.http.console.DecodedRecord;
import milena.http.console.HttpFailure;
import milena.http.console.InvalidRecords;
import milena.http.console.TopicSchemas;
import milena.metadata.TopicImage;
import milena.record.RecordCursor;
import milena.record.tools.RecordContent;
import milena.schemas.api.ValidationFailures;
import milena.schemas.api.ValidationFailuresQuery;
import milena.schemas.core.Contexts;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.SchemaVersion;
import milena.schemas.core.SubjectAccess;
import milena.schemas.core.Visibility;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.view.RecordDecoder;
import milena.schemas.core.view.RecordEncoder;
import milena.schemas.core.view.TopicEncoder;
import milena.schemas.runtime.SchemaRegistry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Gives one console request the schemas that its user may read, under the same ACLs as the REST
 * API. The request waits for the registry only when it first needs a schema. Not thread-safe.
 */
public final class UserSchemas implements TopicSchemas {
  private final ClusterAccess cluster;

  /** Null if the cluster has no schemas, so that the console starts no registry. */
  private final SchemaRegistry registry;

  private final RecordDecoder decoder = new RecordDecoder(this::lookUp);
  private final Map<List<Object>, DecodedRecord.SchemaLink> links = new HashMap<>();
  private SchemaImage image;

  public UserSchemas(ClusterAccess cluster, Supplier<SchemaRegistry> registry) {
    this.cluster = cluster;
    this.registry = cluster.image().topic(SchemaImage.TOPIC) == null ? null : registry.get();
  }

  /** Without a leader for the registry's topic, returns what this node already has. */
  SchemaImage image() {
    if (image == null) {
      image =
          registry == null
              ? SchemaImage.EMPTY
              : registry.freshImage().exceptionally(failure -> registry.image()).join();
    }
    return image;
  }

  String compatibility(String subject) {
    return image().config(subject, true).path("compatibilityLevel").asText();
  }

  private boolean mayRead(String subject) {
    return new SubjectAccess(
            image(), topic -> cluster.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic))
        .mayRead(subject);
  }

  /** Returns the live versions of a subject or of its alias's target, oldest first. */
  List<SchemaVersion> versions(String subject) {
    String target = image().resolveAlias(subject);
    return mayRead(target) ? image().findVersions(target, Visibility.LIVE) : List.of();
  }

  @Override
  public boolean hasValueSchema(String topic) {
    return !versions(topic + "-value").isEmpty();
  }

  @Override
  public DecodedRecord.Part decode(String topic, RecordCursor record, boolean isKey) {
    ByteBuffer stored = isKey ? record.key() : record.value();
    if (registry == null) {
      return new DecodedRecord.Part(stored, null);
    }
    return decoder
        .toJson(topic, stored, record.headers(), isKey)
        .map(
            json ->
                new DecodedRecord.Part(
                    StandardCharsets.UTF_8.encode(json),
                    linkOf(
                        Framing.read(stored, record.headers(), isKey).orElseThrow(),
                        topic + (isKey ? "-key" : "-value"))))
        .orElse(new DecodedRecord.Part(stored, null));
  }

  private DecodedRecord.SchemaLink linkOf(Framing framing, String subject) {
    return links.computeIfAbsent(
        List.of(framing.guid() == null ? framing.id() : framing.guid(), subject),
        any ->
            readable(framing, subject)
                .map(
                    version ->
                        new DecodedRecord.SchemaLink(
                            version.id(),
                            version.subject(),
                            version.version(),
                            version.isDeleted()))
                .orElseThrow());
  }

  /** Returns the live subjects that the user may read, in all contexts. */
  List<String> subjects() {
    return image().subjects(Contexts.ALL, Visibility.LIVE).stream().filter(this::mayRead).toList();
  }

  @Override
  public RecordContent encode(String topic, RecordContent record) {
    String subject = topic + "-value";
    RecordEncoder value =
        record.value() == null
            ? null
            : latest(subject).orElseThrow(() -> HttpFailure.notFound("The subject " + subject));
    return new TopicEncoder(value, latest(topic + "-key"), false).encode(record);
  }

  private Optional<RecordEncoder> latest(String subject) {
    try {
      return versions(subject).stream()
          .max(Comparator.comparing(SchemaVersion::version))
          .map(latest -> new RecordEncoder(latest.id(), registry.parse(image(), latest)));
    } catch (InvalidSchema e) {
      throw HttpFailure.invalid("The schema of " + subject + " can't be used. " + e.getMessage());
    }
  }

  @Override
  public Optional<InvalidRecords> invalidRecords(TopicImage topic) {
    Map<String, String> configs =
        cluster.image().config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    if (!ValidationConfig.isOn(configs)
        || !cluster.may(AclOperation.READ, ResourceType.TOPIC, topic.name())) {
      return Optional.empty();
    }
    Optional<ValidationFailures.Tally> sum =
        BrokerQueries.one(
            ValidationFailuresQuery.send(
                topic.name(),
                BrokerQueries.live(cluster.image()),
                BrokerQueries.withShortTimeout(cluster)));
    boolean rejects = ValidationConfig.of(configs).rejects();
    return sum.map(
        each -> new InvalidRecords(each.records(), each.lastReason(), each.lastTimeMs(), rejects));
  }

  private Optional<ParsedSchema> lookUp(Framing framing, String subject) {
    return readable(framing, subject).map(version -> registry.parse(image(), version));
  }

  /** Prefers a live version, and then the topic's own subject. */
  private Optional<SchemaVersion> readable(Framing framing, String subject) {
    return image().namedBy(framing, subject).stream()
        .sorted(
            Comparator.comparing(SchemaVersion::isDeleted)
                .thenComparing(version -> !Contexts.unqualified(version.subject()).equals(subject)))
        .filter(version -> mayRead(version.subject()))
        .findFirst();
  }
}
