package milena.kafka.api.user;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;

/** Handles DescribeClientQuotas, which lists the limits of users, client ids and addresses. */
record DescribeClientQuotasHandler(ImageSource images)
    implements ApiHandler<DescribeClientQuotasRequestData> {
  @Override
  public CompletionStage<DescribeClientQuotasResponseData> handle(
      RequestContext context, DescribeClientQuotasRequestData request) {
    Map<String, ComponentData> filter = filter(request.components());
    Map<ClientQuotaEntity, Map<String, Double>> found =
        new LinkedHashMap<>(images.current().security().quotas());
    found.keySet().removeIf(entity -> !matches(entity.entries(), filter, request.strict()));
    return CompletableFuture.completedFuture(
        new DescribeClientQuotasResponseData()
            .setEntries(DescribeClientQuotasResponse.fromQuotaEntities(found, 0).data().entries()));
  }

  private static Map<String, ComponentData> filter(List<ComponentData> components) {
    Map<String, ComponentData> filter = new HashMap<>();
    for (ComponentData component : components) {
      String type = component.entityType();
      boolean isExact = component.matchType() == DescribeClientQuotasRequest.MATCH_TYPE_EXACT;
      if (type.isEmpty()) {
        throw new InvalidRequestException("An entity type is empty.");
      } else if (!ClientQuotaEntity.isValidEntityType(type)) {
        throw new UnsupportedVersionException("There are no quotas for the entity type " + type);
      } else if (component.matchType() < DescribeClientQuotasRequest.MATCH_TYPE_EXACT
          || component.matchType() > DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED) {
        throw new InvalidRequestException("Unknown match type " + component.matchType());
      } else if (isExact != (component.match() != null)) {
        throw new InvalidRequestException("Only an exact match needs a name, and it needs one.");
      } else if (filter.put(type, component) != null) {
        throw new InvalidRequestException("The filter names %s twice.".formatted(type));
      }
    }
    if (filter.containsKey(ClientQuotaEntity.IP) && filter.size() > 1) {
      throw new InvalidRequestException("An ip can't be combined with a user or client-id.");
    }
    return filter;
  }

  private static boolean matches(
      Map<String, String> entity, Map<String, ComponentData> filter, boolean strict) {
    return (!strict || entity.size() == filter.size())
        && filter.values().stream()
            .allMatch(
                component ->
                    entity.containsKey(component.entityType())
                        && (component.matchType()
                                == DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED
                            || Objects.equals(
                                entity.get(component.entityType()), component.match())));
  }
}
