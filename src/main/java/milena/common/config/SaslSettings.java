package milena.common.config;

import static milena.common.config.Setting.flag;
import static milena.common.config.Setting.integer;
import static milena.common.config.Setting.list;
import static milena.common.config.Setting.real;
import static milena.common.config.Setting.secret;
import static milena.common.config.Setting.small;
import static milena.common.config.Setting.text;
import static milena.common.config.Setting.type;
import static milena.common.config.Setting.wide;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;

/** Defines the settings for SASL authentication. */
final class SaslSettings {
  private SaslSettings() {}

  static List<Setting> all() {
    return Stream.of(mechanisms(), kerberos(), login(), tokens(), tokenRequests(), assertions())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Setting> mechanisms() {
    return List.of(
        list("sasl.enabled.mechanisms", "GSSAPI").perBroker().doc("The enabled SASL mechanisms."),
        text("sasl.mechanism.inter.broker.protocol", "GSSAPI")
            .perBroker()
            .doc("The SASL mechanism between brokers."),
        text("sasl.mechanism.controller.protocol", "GSSAPI")
            .doc("The SASL mechanism with which nodes authenticate to the controller listener."),
        secret("sasl.jaas.config").perBroker().doc("The login modules and their options."),
        type("sasl.server.callback.handler.class", null)
            .doc("The plugin that checks clients' credentials."),
        type("sasl.client.callback.handler.class", null)
            .doc("The plugin that supplies a client's credentials."),
        integer("sasl.server.max.receive.size", 524_288)
            .doc("The largest message of a client that has not authenticated yet."));
  }

  private static List<Setting> kerberos() {
    return List.of(
        text("sasl.kerberos.service.name", null).perBroker().doc("The broker's Kerberos name."),
        text("sasl.kerberos.kinit.cmd", "/usr/bin/kinit").perBroker().doc("The kinit command."),
        list("sasl.kerberos.principal.to.local.rules", "DEFAULT")
            .perBroker()
            .doc("How a Kerberos principal becomes a short name."),
        wide("sasl.kerberos.min.time.before.relogin", 60_000L)
            .perBroker()
            .doc("The shortest time between two Kerberos logins."),
        real("sasl.kerberos.ticket.renew.jitter", 0.05)
            .perBroker()
            .doc("The random jitter of Kerberos ticket renewals."),
        real("sasl.kerberos.ticket.renew.window.factor", 0.8)
            .perBroker()
            .doc("The fraction of a ticket's lifetime after which it is renewed."));
  }

  private static List<Setting> login() {
    return List.of(
        type("sasl.login.class", null).doc("The class that implements Kafka's Login interface."),
        type("sasl.login.callback.handler.class", null)
            .doc("The callback handler class for SASL logins."),
        integer("sasl.login.connect.timeout.ms", null)
            .doc("The connect timeout for the identity provider."),
        integer("sasl.login.read.timeout.ms", null)
            .doc("The read timeout for the identity provider."),
        wide("sasl.login.retry.backoff.ms", 100L)
            .doc("The initial retry backoff for the identity provider."),
        wide("sasl.login.retry.backoff.max.ms", 10_000L).doc("The maximum retry backoff."),
        small("sasl.login.refresh.buffer.seconds", 300)
            .perBroker()
            .doc("The minimum time between a token's refresh and its expiry."),
        small("sasl.login.refresh.min.period.seconds", 60)
            .perBroker()
            .doc("The shortest time between two refreshes."),
        real("sasl.login.refresh.window.factor", 0.8)
            .perBroker()
            .doc("The fraction of a token's lifetime after which it is refreshed."),
        real("sasl.login.refresh.window.jitter", 0.05)
            .perBroker()
            .doc("The random jitter of token refreshes."));
  }

  private static List<Setting> tokens() {
    String oauth = "sasl.oauthbearer.";
    return List.of(
        text(oauth + "scope.claim.name", "scope").doc("The claim that holds the scope."),
        text(oauth + "sub.claim.name", "sub").doc("The claim that holds the subject."),
        list(oauth + "expected.audience").doc("The audiences that a token may be for."),
        text(oauth + "expected.issuer", null).doc("The expected issuer of tokens."),
        flag(oauth + "allow.unverified.audience", false)
            .doc("Whether tokens may be accepted without an expected audience."),
        flag(oauth + "allow.unverified.issuer", false)
            .doc("Whether tokens may be accepted without an expected issuer."),
        integer(oauth + "clock.skew.seconds", 30)
            .doc("The allowed clock skew between the broker and the token issuer."),
        text(oauth + "jwks.endpoint.url", null)
            .doc("The URL of the issuer's JSON Web Key Set (JWKS)."),
        wide(oauth + "jwks.endpoint.refresh.ms", 3_600_000L)
            .doc("How often the JWKS is refreshed."),
        wide(oauth + "jwks.endpoint.retry.backoff.ms", 100L)
            .doc("The initial retry backoff for the JWKS endpoint."),
        wide(oauth + "jwks.endpoint.retry.backoff.max.ms", 10_000L)
            .doc("The maximum retry backoff."),
        type(
                oauth + "jwt.validator.class",
                "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator")
            .doc("The plugin that checks tokens."));
  }

  private static List<Setting> tokenRequests() {
    String oauth = "sasl.oauthbearer.";
    return List.of(
        text(oauth + "token.endpoint.url", null).doc("The URL of the OAuth token endpoint."),
        text(oauth + "client.credentials.client.id", null).doc("The OAuth client id."),
        secret(oauth + "client.credentials.client.secret").doc("The OAuth client secret."),
        text(oauth + "scope", null).doc("The OAuth scope to request."),
        type(
                oauth + "jwt.retriever.class",
                "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever")
            .doc("The plugin that gets tokens."));
  }

  private static List<Setting> assertions() {
    String assertion = "sasl.oauthbearer.assertion.";
    return List.of(
        text(assertion + "file", null).doc("A file with a pre-generated assertion."),
        text(assertion + "template.file", null).doc("A file with an assertion's fixed parts."),
        text(assertion + "private.key.file", null).doc("The key that signs assertions."),
        secret(assertion + "private.key.passphrase")
            .doc("The passphrase of the key that signs assertions."),
        text(assertion + "algorithm", "RS256")
            .valid(CaseInsensitiveValidString.in("ES256", "RS256"))
            .doc("The algorithm that signs assertions."),
        text(assertion + "claim.iss", null).doc("The issuer that an assertion names."),
        text(assertion + "claim.sub", null).doc("The subject that an assertion names."),
        text(assertion + "claim.aud", null).doc("The audience that an assertion names."),
        integer(assertion + "claim.exp.seconds", 300)
            .between(0, 86_400)
            .doc("How long an assertion is valid."),
        integer(assertion + "claim.nbf.seconds", 60)
            .between(0, 3600)
            .doc("By how much an assertion is dated back."),
        flag(assertion + "claim.jti.include", false)
            .doc("Whether an assertion carries an id of its own."));
  }
}
