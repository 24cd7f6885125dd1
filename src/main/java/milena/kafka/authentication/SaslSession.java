package milena.kafka.authentication;

import java.util.OptionalLong;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Holds the result of a SASL authentication.
 *
 * @param lifetimeMs how long it is good for; empty for as long as the connection lasts
 */
public record SaslSession(String mechanism, KafkaPrincipal principal, OptionalLong lifetimeMs) {}
