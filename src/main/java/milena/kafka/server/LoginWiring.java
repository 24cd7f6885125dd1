package milena.kafka.server;

import java.util.List;
import java.util.Set;
import milena.kafka.api.wiring.Api;
import org.apache.kafka.common.protocol.ApiKeys;

/** The APIs by which clients renew their logins. */
public final class LoginWiring {
  /** What a controller listener serves, too. */
  public static final Set<ApiKeys> OF_CONTROLLERS =
      Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

  private LoginWiring() {}

  public static List<Api<?>> apis() {
    return List.of(
        Api.forAll(ApiKeys.SASL_HANDSHAKE, new SaslRenewalHandler()),
        Api.forAll(ApiKeys.SASL_AUTHENTICATE, new SaslRenewalHandler()));
  }
}
