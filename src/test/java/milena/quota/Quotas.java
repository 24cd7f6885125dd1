package milena.quota;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Limits for tests, as the cluster's metadata has them. */
public final class Quotas {
  private Quotas() {}

  /**
   * Limits as text: "user=a client-id=* producer_byte_rate=100"; a star is the default of its type.
   */
  public static Map<ClientQuotaEntity, Map<String, Double>> of(String... lines) {
    Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
    for (String line : lines) {
      Map<String, String> entity = new HashMap<>();
      Map<String, Double> limits = new HashMap<>();
      for (String word : line.split(" ")) {
        String name = word.substring(0, word.indexOf('='));
        String value = word.substring(name.length() + 1);
        if (ClientQuotaEntity.isValidEntityType(name)) {
          entity.put(name, value.equals("*") ? null : value);
        } else {
          limits.put(name, Double.valueOf(value));
        }
      }
      quotas.put(new ClientQuotaEntity(entity), limits);
    }
    return quotas;
  }
}
