package milena.common.config;

import static milena.common.config.Setting.flag;
import static milena.common.config.Setting.list;
import static milena.common.config.Setting.secret;
import static milena.common.config.Setting.text;
import static milena.common.config.Setting.type;
import static milena.common.config.Setting.wide;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Defines the settings for TLS, principals, the authorizer and delegation tokens. */
final class SecuritySettings {
  private SecuritySettings() {}

  static List<Setting> all() {
    return Stream.of(keys(), engine(), access()).flatMap(List::stream).toList();
  }

  /** The TLS settings that can be changed at run time only under a listener's prefix. */
  static Set<String> perListener() {
    return Stream.of(keys(), engine())
        .flatMap(List::stream)
        .filter(Setting::isDynamic)
        .map(Setting::name)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static List<Setting> keys() {
    return List.of(
        tls(text("ssl.keystore.location", null), "The keystore file with the broker's key."),
        tls(text("ssl.keystore.type", "JKS"), "The format of the keystore."),
        tls(secret("ssl.keystore.password"), "The password of the keystore."),
        tls(secret("ssl.keystore.key"), "The broker's key itself, as PEM."),
        tls(secret("ssl.keystore.certificate.chain"), "The key's certificates, as PEM."),
        tls(secret("ssl.key.password"), "The password of the key."),
        tls(
            text("ssl.truststore.location", null),
            "The truststore file with the trusted certificates."),
        tls(text("ssl.truststore.type", "JKS"), "The format of the truststore."),
        tls(secret("ssl.truststore.password"), "The password of the truststore."),
        tls(secret("ssl.truststore.certificates"), "The trusted certificates, as PEM."));
  }

  private static List<Setting> engine() {
    return List.of(
        tls(text("ssl.protocol", "TLSv1.3"), "The protocol of the SSLContext."),
        tls(list("ssl.enabled.protocols", "TLSv1.2", "TLSv1.3"), "The TLS versions allowed."),
        tls(list("ssl.cipher.suites"), "The cipher suites allowed; the platform's where empty."),
        tls(text("ssl.provider", null), "The security provider of TLS."),
        tls(text("ssl.keymanager.algorithm", "SunX509"), "The algorithm of key managers."),
        tls(text("ssl.trustmanager.algorithm", "PKIX"), "The algorithm of trust managers."),
        tls(text("ssl.secure.random.implementation", null), "The source of random numbers."),
        tls(
            text("ssl.endpoint.identification.algorithm", "https"),
            "The algorithm for host name verification; empty disables it."),
        tls(type("ssl.engine.factory.class", null), "The plugin that creates TLS engines."),
        tls(
                text("ssl.client.auth", "none"),
                "Whether clients must present a certificate (mutual TLS).")
            .oneOf("required", "requested", "none"));
  }

  private static List<Setting> access() {
    return List.of(
        text("ssl.principal.mapping.rules", "DEFAULT")
            .doc("How a certificate's name becomes a principal."),
        flag("ssl.allow.dn.changes", false)
            .doc("Whether a new certificate may have a different distinguished name."),
        flag("ssl.allow.san.changes", false)
            .doc("Whether a new certificate may omit subject alternative names of the old one."),
        text("authorizer.class.name", "")
            .doc("The authorizer class, which enforces ACLs; empty allows all requests."),
        text("super.users", "")
            .doc("Principals that bypass ACLs, as User:name, separated by semicolons."),
        flag("allow.everyone.if.no.acl.found", false)
            .doc("Whether everyone may access a resource that has no ACL."),
        type(
                "principal.builder.class",
                "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder")
            .perBroker()
            .doc("The plugin that makes principals of authenticated connections."),
        text("security.providers", null).doc("Plugins that add security providers."),
        secret("delegation.token.secret.key")
            .doc("The secret that delegation tokens are signed with."),
        wide("delegation.token.max.lifetime.ms", 604_800_000L)
            .atLeast(1)
            .doc("How long a delegation token can be renewed."),
        wide("delegation.token.expiry.time.ms", 86_400_000L)
            .atLeast(1)
            .doc("How long a delegation token is valid without renewal."),
        wide("delegation.token.expiry.check.interval.ms", 3_600_000L)
            .atLeast(1)
            .doc("How often expired delegation tokens are dropped."));
  }

  private static Setting tls(Setting setting, String doc) {
    return setting.perBroker().doc(doc);
  }
}
