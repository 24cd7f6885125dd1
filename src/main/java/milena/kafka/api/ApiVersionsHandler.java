package milena.kafka.api;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import milena.kafka.api.ServedFeatures.Feature;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** ApiVersions: lists the APIs and versions that this node serves. */
public final class ApiVersionsHandler implements ApiHandler<ApiVersionsRequestData> {
  private static final Pattern SOFTWARE =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

  private final Set<ApiKeys> others;
  private final Supplier<ServedFeatures> features;

  ApiVersionsHandler(Set<ApiKeys> others, Supplier<ServedFeatures> features) {
    this.others = others;
    this.features = features;
  }

  @Override
  public CompletionStage<ApiVersionsResponseData> handle(
      RequestContext context, ApiVersionsRequestData request) {
    if (context.apiVersion() >= 3) {
      if (!valid(request.clientSoftwareName()) || !valid(request.clientSoftwareVersion())) {
        return CompletableFuture.completedFuture(
            new ApiVersionsResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
      }
      context
          .connection()
          .clientSoftware(request.clientSoftwareName(), request.clientSoftwareVersion());
    }
    return CompletableFuture.completedFuture(served(context.apiVersion()));
  }

  /** The response to an unsupported version, in version 0: every client reads it (KIP-511). */
  public ApiVersionsResponseData unsupportedVersion() {
    return apis().setErrorCode(Errors.UNSUPPORTED_VERSION.code());
  }

  private ApiVersionsResponseData served(short version) {
    ApiVersionsResponseData response = apis();
    if (version >= 3) {
      ServedFeatures served = features.get();
      for (Feature feature : served.features()) {
        // Before version 4 a lowest level of 0 breaks clients (KAFKA-17011).
        if (version >= 4 || feature.minVersion() > 0) {
          response
              .supportedFeatures()
              .add(
                  new SupportedFeatureKey()
                      .setName(feature.name())
                      .setMinVersion(feature.minVersion())
                      .setMaxVersion(feature.maxVersion()));
        }
        if (feature.finalizedLevel() > 0) {
          response
              .finalizedFeatures()
              .add(
                  new FinalizedFeatureKey()
                      .setName(feature.name())
                      .setMinVersionLevel(feature.finalizedLevel())
                      .setMaxVersionLevel(feature.finalizedLevel()));
        }
      }
      response.setFinalizedFeaturesEpoch(served.finalizedEpoch());
    }
    return response;
  }

  private ApiVersionsResponseData apis() {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    others.forEach(api -> add(response, api));
    add(response, ApiKeys.API_VERSIONS);
    return response;
  }

  private static void add(ApiVersionsResponseData response, ApiKeys api) {
    // librdkafka looks for Produce v0 to tell an old broker from a new one (KAFKA-18659).
    short min =
        api == ApiKeys.PRODUCE
            ? ApiKeys.PRODUCE_API_VERSIONS_RESPONSE_MIN_VERSION
            : api.oldestVersion();
    response
        .apiKeys()
        .add(
            new ApiVersion()
                .setApiKey(api.id)
                .setMinVersion(min)
                .setMaxVersion(ApiRegistry.maxVersion(api)));
  }

  private static boolean valid(String software) {
    return SOFTWARE.matcher(software).matches();
  }
}
