package milena.node.serving;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.access.AclDecisions;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ImageBox;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.RequestContexts;
import milena.kafka.api.wiring.ApiTable;
import milena.kafka.authorization.AclAuthorizer;
import milena.metadata.PartitionImage;
import milena.metadata.SecurityEvent;
import milena.metadata.TopicEvent;
import milena.metadata.decision.FeatureLevels;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.scalatestplus.junit.JUnitSuite;

/** Sends generated requests through the permission checks of a node with an authorizer. */
abstract class PermissionsFixture extends JUnitSuite {
  static final Uuid TOPIC_ID = new Uuid(1, 2);

  final ImageBox images = new ImageBox();
  final AclAuthorizer authorizer =
      new AclAuthorizer(
          new AclDecisions(Set.of("User:admin"), false), images, new ImageWaits(images), null);

  final ApiTable apis = IdleApis.of(images);

  /** What the handler was asked; null if it wasn't. */
  ApiMessage seen;

  PermissionsFixture() {
    PartitionImage partition =
        new PartitionImage(List.of(1), List.of(new Uuid(3, 4)), List.of(1), List.of(), 1, 0, 0);
    images.apply(new TopicEvent.TopicCreated(TOPIC_ID, "name", List.of(partition)));
    images.apply(FeatureLevels.withGroupProtocols());
  }

  /** One line of the table. */
  record Line(ApiKeys api, short version, List<String> needs) {
    static Line parse(String text) {
      String[] words = text.trim().split("\\s+", 2);
      String[] api = words[0].split("/");
      ApiKeys key = ApiKeys.valueOf(api[0]);
      return new Line(
          key,
          api.length > 1 ? Short.parseShort(api[1]) : key.latestVersion(),
          List.of(words[1].trim().split(", ")));
    }
  }

  static Errors error(String... need) {
    return switch (ResourceType.valueOf(need[1])) {
      case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
      case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      case USER -> Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
      default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
    };
  }

  static Set<Errors> authorizationErrors(Map<Errors, Integer> errors) {
    Set<Errors> rejections = EnumSet.noneOf(Errors.class);
    errors.keySet().stream()
        .filter(error -> error.name().endsWith("AUTHORIZATION_FAILED"))
        .forEach(rejections::add);
    return rejections;
  }

  /** Sends a line's request as a client with these permissions, and counts the errors. */
  Map<Errors, Integer> call(Line line, List<String> permissions) {
    images.apply(
        images.current().security().acls().find(AclBindingFilter.ANY).stream()
            .map(SecurityEvent.AclDeleted::new)
            .toList());
    for (String permission : permissions) {
      images.apply(new SecurityEvent.AclCreated(rule(permission.split(" "))));
    }
    seen = null;
    ByteBuffer request = bytes(example(line), line.version());
    ApiMessage response;
    try {
      response =
          serve(line.api(), line.version(), example(line), null).toCompletableFuture().join();
    } catch (ApiException e) {
      response =
          AbstractRequest.parseRequest(line.api(), line.version(), new ByteBufferAccessor(request))
              .request
              .getErrorResponse(e)
              .data();
    }
    return AbstractResponse.parseResponse(
            line.api(), new ByteBufferAccessor(bytes(response, line.version())), line.version())
        .errorCounts();
  }

  /**
   * @param response the handler's; null for an empty one
   */
  CompletionStage<? extends ApiMessage> serve(
      ApiKeys api, short version, ApiMessage request, ApiMessage response) {
    ApiHandler<ApiMessage> handler =
        (context, requested) -> {
          seen = requested;
          return CompletableFuture.completedFuture(
              response == null ? emptyResponse(requested) : response);
        };
    return apis.inFrontOf(api, handler, Optional.of(authorizer))
        .handle(RequestContexts.of(api, version), request);
  }

  static ApiMessage emptyResponse(ApiMessage request) {
    if (request instanceof OffsetFetchRequestData fetch && !fetch.groups().isEmpty()) {
      String group = fetch.groups().get(0).groupId();
      return new OffsetFetchResponseData()
          .setGroups(List.of(new OffsetFetchResponseGroup().setGroupId(group)));
    }
    if (request instanceof DescribeShareGroupOffsetsRequestData describe) {
      return new DescribeShareGroupOffsetsResponseData()
          .setGroups(
              describe.groups().stream()
                  .map(
                      group ->
                          new DescribeShareGroupOffsetsResponseGroup().setGroupId(group.groupId()))
                  .toList());
    }
    return ApiKeys.forId(request.apiKey()).messageType.newResponse();
  }

  static AclBinding rule(String... permission) {
    return new AclBinding(
        new ResourcePattern(
            ResourceType.valueOf(permission[1]), permission[2], PatternType.LITERAL),
        new AccessControlEntry(
            "User:ANONYMOUS", "*", AclOperation.valueOf(permission[0]), AclPermissionType.ALLOW));
  }

  static ByteBuffer bytes(ApiMessage message, short version) {
    return MessageUtil.toByteBufferAccessor(message, version).buffer();
  }

  /** A request with one item in each list, and the names of its fields as texts. */
  static ApiMessage example(Line line) {
    Struct filled = fill(line.api().messageType.requestSchemas()[line.version()]);
    ByteBuffer bytes = ByteBuffer.allocate(filled.sizeOf());
    filled.writeTo(bytes);
    bytes.flip();
    ApiMessage request = line.api().messageType.newRequest();
    request.read(new ByteBufferAccessor(bytes), line.version());
    if (request instanceof FindCoordinatorRequestData find) {
      find.setKeyType((byte) 0);
    }
    return request;
  }

  private static Struct fill(Schema schema) {
    Struct struct = new Struct(schema);
    for (BoundField field : schema.fields()) {
      struct.set(field, value(field.def.name, field.def.type));
    }
    return struct;
  }

  private static Object value(String name, Type type) {
    if (type instanceof Schema schema) {
      return fill(schema);
    } else if (type.arrayElementType().isPresent()) {
      return new Object[] {value(name, type.arrayElementType().get())};
    }
    return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
      case "STRING" -> name;
      case "UUID" -> TOPIC_ID;
      case "BOOLEAN" -> false;
      case "INT8" -> (byte) 2;
      case "INT16" -> (short) 1;
      case "INT32", "UINT16" -> 1;
      case "INT64" -> 1L;
      case "FLOAT64" -> 1.0;
      case "BYTES" -> ByteBuffer.allocate(0);
      case "RECORDS" -> MemoryRecords.EMPTY;
      default -> Collections.emptyNavigableMap(); // tagged fields
    };
  }
}
