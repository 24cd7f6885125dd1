package milena.kafka.server;

import java.util.List;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.wiring.Api;

/** Wires the APIs for SASL re-authentication. */
public final class LoginWiring {

  private LoginWiring() {}

  public static List<Api<?>> apis() {
    return List.of(
        Api.forAll(ApiSpec.SASL_HANDSHAKE, new SaslRenewalHandler()),
        Api.forAll(ApiSpec.SASL_AUTHENTICATE, new SaslRenewalHandler()));
  }
}
