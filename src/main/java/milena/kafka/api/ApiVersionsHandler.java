package milena.kafka.api;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.common.Keyed;
import milena.common.SinceKafka;
import milena.kafka.api.ServedFeatures.Feature;
import org.apache.kafka.common.feature.Features;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Handles ApiVersions, which lists the APIs and versions that this node serves.
 *
 * @param others the served APIs but this one
 * @param addressee checks the clients that say which node they mean
 */
public record ApiVersionsHandler(
    Set<ApiKeys> others, Supplier<ServedFeatures> features, NodeIdentityCheck addressee)
    implements ApiHandler<ApiVersionsRequestData> {
  /** The first version that names the client's software, and lists features. */
  private static final short WITH_FEATURES = 3;

  private static final short WITH_ADDRESSEE = 5;

  @Override
  public CompletionStage<ApiVersionsResponseData> handle(
      RequestContext context, ApiVersionsRequestData request) {
    short version = context.apiVersion();
    if (!new ApiVersionsRequest(request, version).isValid()) {
      return CompletableFuture.completedFuture(
          new ApiVersionsResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
    } else if (version < WITH_FEATURES) {
      return CompletableFuture.completedFuture(new ApiVersionsResponseData().setApiKeys(apis()));
    }
    context
        .connection()
        .clientSoftware(request.clientSoftwareName(), request.clientSoftwareVersion());
    return version < WITH_ADDRESSEE
        ? CompletableFuture.completedFuture(withFeatures(version))
        : checkAddressee(request, version);
  }

  /** A valid request names both the cluster and the node, or neither. */
  @SinceKafka("4.4")
  private CompletionStage<ApiVersionsResponseData> checkAddressee(
      ApiVersionsRequestData request, short version) {
    return (request.clusterId() == null ? NodeIdentityCheck.ANY : addressee)
        .is(request.clusterId(), request.nodeId())
        .thenApply(
            isMeant ->
                isMeant
                    ? withFeatures(version)
                    : new ApiVersionsResponseData()
                        .setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code()));
  }

  /** Returns a copy with another identity check. */
  public ApiVersionsHandler as(NodeIdentityCheck other) {
    return new ApiVersionsHandler(others, features, other);
  }

  /** The response to an unsupported version, in version 0: every client reads it (KIP-511). */
  public ApiVersionsResponseData unsupportedVersion() {
    return new ApiVersionsResponseData()
        .setApiKeys(apis())
        .setErrorCode(Errors.UNSUPPORTED_VERSION.code());
  }

  private ApiVersionsResponseData withFeatures(short version) {
    ServedFeatures served = features.get();
    Map<String, SupportedVersionRange> supported = new LinkedHashMap<>();
    Map<String, Short> finalized = new LinkedHashMap<>();
    for (Feature each : served.features()) {
      supported.put(each.name(), new SupportedVersionRange(each.minVersion(), each.maxVersion()));
      finalized.put(each.name(), each.finalizedLevel());
    }
    return new ApiVersionsResponse.Builder()
        .setApiVersions(apis())
        .setSupportedFeatures(Features.supportedFeatures(supported))
        .setAlterFeatureLevel0(
            version < 4) // a lowest level of 0 breaks their clients (KAFKA-17011)
        .setFinalizedFeatures(finalized)
        .setFinalizedFeaturesEpoch(served.finalizedEpoch())
        .build()
        .data();
  }

  /**
   * Lists the APIs. Produce v0 is included, since librdkafka detects features by it (KAFKA-18659).
   */
  private ApiVersionCollection apis() {
    ApiVersionCollection apis = new ApiVersionCollection();
    for (ApiKeys api : Stream.concat(others.stream(), Stream.of(ApiKeys.API_VERSIONS)).toList()) {
      ApiVersion range = api.toApiVersionForApiResponse(false, ListenerType.BROKER).orElseThrow();
      Keyed.add(apis, range.setMaxVersion(ApiSpec.of(api).maxVersion()));
    }
    return apis;
  }
}
