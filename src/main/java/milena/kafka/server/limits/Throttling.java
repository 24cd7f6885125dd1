package milena.kafka.server.limits;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import milena.kafka.api.Connection;
import milena.quota.ClientQuotas;
import milena.quota.RequestQuota;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FetchRequest;

/** Finds the quotas that apply to a request, and sets the throttle time in its response. */
public final class Throttling {
  /** Only brokers send AddPartitionsToTxn from this version on. */
  private static final short BROKERS_ADD_PARTITIONS_SINCE_VERSION = 4;

  /** The generated responses have no common type with this property, and some lack it. */
  private static final ClassValue<Optional<Method>> SETTERS =
      new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> response) {
          try {
            return Optional.of(response.getMethod("setThrottleTimeMs", int.class));
          } catch (NoSuchMethodException e) {
            return Optional.empty();
          }
        }
      };

  private Throttling() {}

  /** The quota for a request. Requests between brokers have none. */
  public static RequestQuota quota(
      ClientQuotas quotas, Connection client, String clientId, ApiMessage request, short version) {
    return isBetweenBrokers(request, version)
        ? RequestQuota.NONE
        : quotas.of(client.requester().principal(), clientId);
  }

  private static boolean isBetweenBrokers(ApiMessage request, short version) {
    return request instanceof FetchRequestData fetch && FetchRequest.replicaId(fetch) >= 0
        || request.apiKey() == ApiKeys.WRITE_TXN_MARKERS.id
        || request.apiKey() == ApiKeys.ADD_PARTITIONS_TO_TXN.id
            && version >= BROKERS_ADD_PARTITIONS_SINCE_VERSION;
  }

  /** Sets the throttle time, if the response has that field. */
  public static void tell(ApiMessage response, int pauseMs) {
    SETTERS
        .get(response.getClass())
        .ifPresent(
            setter -> {
              try {
                setter.invoke(response, pauseMs);
              } catch (IllegalAccessException | InvocationTargetException e) {
                throw new IllegalStateException(e);
              }
            });
  }
}
