package milena.quota;

import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Decides which limits apply to a client. Thread-safe. */
@FunctionalInterface
interface ClientLimits {
  /**
   * The client's limits by type.
   *
   * @param clientId empty if the client sent none
   */
  Map<QuotaType, QuotaLimit> of(KafkaPrincipal user, String clientId);
}
