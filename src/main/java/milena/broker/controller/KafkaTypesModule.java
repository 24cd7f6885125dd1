package milena.broker.controller;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serializes Kafka's value types in messages between nodes. Akka loads this class by its configured
 * name.
 */
public final class KafkaTypesModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  public KafkaTypesModule() {
    sendAs(Uuid.class, String.class, Uuid::toString, Uuid::fromString);
    sendAs(ConfigResource.class, String.class, KafkaTypesModule::text, KafkaTypesModule::resource);
    sendAs(
        AclBindingFilter.class, String[].class, KafkaTypesModule::fields, KafkaTypesModule::filter);
    sendAs(AclBinding.class, AclBindingFilter.class, AclBinding::toFilter, KafkaTypesModule::rule);
  }

  /** Lets values of one type travel as those of another, which Jackson knows. */
  private <T, W> void sendAs(
      Class<T> type, Class<W> wire, Function<T, W> toWire, Function<W, T> fromWire) {
    addSerializer(
        type,
        new JsonSerializer<>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            provider.defaultSerializeValue(toWire.apply(value), out);
          }
        });
    addDeserializer(
        type,
        new JsonDeserializer<T>() {
          @Override
          public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return fromWire.apply(context.readValue(in, wire));
          }
        });
  }

  private static String text(ConfigResource resource) {
    return resource.type().id() + ":" + resource.name();
  }

  private static ConfigResource resource(String text) {
    int colon = text.indexOf(':');
    byte type = Byte.parseByte(text.substring(0, colon));
    return new ConfigResource(ConfigResource.Type.forId(type), text.substring(colon + 1));
  }

  private static String[] fields(AclBindingFilter filter) {
    ResourcePatternFilter pattern = filter.patternFilter();
    AccessControlEntryFilter entry = filter.entryFilter();
    return new String[] {
      pattern.resourceType().name(),
      pattern.name(),
      pattern.patternType().name(),
      entry.principal(),
      entry.host(),
      entry.operation().name(),
      entry.permissionType().name()
    };
  }

  private static AclBindingFilter filter(String[] fields) {
    return new AclBindingFilter(
        new ResourcePatternFilter(
            ResourceType.valueOf(fields[0]), fields[1], PatternType.valueOf(fields[2])),
        new AccessControlEntryFilter(
            fields[3],
            fields[4],
            AclOperation.valueOf(fields[5]),
            AclPermissionType.valueOf(fields[6])));
  }

  /** The only ACL that a filter without wildcards selects. */
  private static AclBinding rule(AclBindingFilter filter) {
    ResourcePatternFilter pattern = filter.patternFilter();
    AccessControlEntryFilter entry = filter.entryFilter();
    return new AclBinding(
        new ResourcePattern(pattern.resourceType(), pattern.name(), pattern.patternType()),
        new AccessControlEntry(
            entry.principal(), entry.host(), entry.operation(), entry.permissionType()));
  }
}
