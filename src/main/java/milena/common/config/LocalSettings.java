package milena.common.config;

import static milena.common.config.Setting.flag;
import static milena.common.config.Setting.integer;
import static milena.common.config.Setting.text;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Defines the settings that concern only a node's own process. Unlike {@link BrokerSettings}, no
 * Kafka API describes or changes them, since they name ports, files and credentials of its machine.
 */
public final class LocalSettings {
  private static final Map<String, Setting> TABLE =
      Setting.table(
          Stream.of(
              integer("milena.remote.port", -1)
                  .between(-1, 65535)
                  .doc(
                      "The Akka remoting port of a broker-only node, on the host of its"
                          + " inter-broker listener. -1 means 9493, or a free port if that one is in"
                          + " use. 0 always picks a free port. Controllers use their"
                          + " controller listener instead."),
              text("milena.http.listener", "")
                  .doc(
                      "The host:port for health checks, metrics and the web console, such as"
                          + " \"127.0.0.1:9404\". Empty disables the HTTP listener."),
              flag("milena.http.any-port-if-taken", false)
                  .doc(
                      "Whether the HTTP listener falls back to a free port if its port is in"
                          + " use. `milena dev` enables this for its default port."),
              flag("milena.http.write", false)
                  .doc(
                      "Whether the web console can create topics, change settings, reset group"
                          + " offsets and produce records."),
              text("milena.http.names", "")
                  .doc(
                      "Comma-separated host names that clients may use on a port without TLS and"
                          + " authentication. IP addresses, localhost, a Linux machine's own name and the"
                          + " brokers' advertised hosts are always allowed."),
              text("milena.http.proxies", "")
                  .doc(
                      "Comma-separated addresses or networks (10.0.0.0/8) of reverse proxies. They"
                          + " may terminate TLS, and their X-Forwarded headers are trusted."),
              text("milena.http.secured-as", "")
                  .doc(
                      "The one Kafka listener whose TLS and authentication the console and the"
                          + " metrics have, even if others are stricter. Empty demands as much as"
                          + " the strictest listeners."),
              text("milena.rest.listener", "")
                  .doc(
                      "The host:port of the schema registry's REST API, such as"
                          + " \"127.0.0.1:8081\". Empty disables the port. Nodes that are only"
                          + " controllers ignore this setting."),
              flag("milena.rest.any-port-if-taken", false)
                  .doc(
                      "Whether the schema registry falls back to a free port if its port is in"
                          + " use. `milena dev` enables this."),
              text("milena.rest.secured-as", "")
                  .doc("The same as `milena.http.secured-as`, for the schema registry."),
              text("milena.rest.origins", "")
                  .doc(
                      "Comma-separated origins, such as \"https://ui.example.com\", of web pages"
                          + " that may call the schema registry. Requests with any other Origin header"
                          + " are rejected."),
              text("milena.initial-scram-users", "")
                  .doc(
                      "The initial SCRAM users of a new cluster, separated by semicolons, each"
                          + " in the form \"SCRAM-SHA-512=[name=admin,password=secret]\". An existing"
                          + " cluster ignores this setting."),
              text("milena.encryption.key-file", "")
                  .doc(
                      "The file with the encryption keys, which must be the same on all brokers."
                          + " A running node reloads the file when it changes."),
              text("milena.encryption.unwrap", "")
                  .doc(
                      "The KMS that unwraps the wrapped keys in the key file: \"exec:COMMAND\","
                          + " \"vault:https://HOST:8200/transit/KEY\", or a class name."),
              text("milena.encryption.token-file", "")
                  .doc(
                      "The file with the Vault token, which is read before each call. If empty,"
                          + " the environment variable VAULT_TOKEN is used."),
              text("milena.mirror.sources", "")
                  .doc(
                      "The directory with a file NAME.properties for each cluster that `milena"
                          + " mirror` may copy from. A file has Kafka client settings, and is reloaded"
                          + " every minute. Set this on all brokers. Empty disables mirroring."),
              flag("milena.require-encrypted-disks", false)
                  .doc(
                      "Whether startup fails unless all data directories are on dm-crypt. This"
                          + " prevents a node from writing to the bare mount point of a volume that"
                          + " was not unlocked."),
              flag("milena.jmx", false)
                  .doc(
                      "Whether the node registers its metrics as MBeans with Kafka's names."
                          + " bin/milena enables this when JMX_PORT or a Java agent is configured."),
              text("milena.schema.max-bytes", "0")
                  .doc(
                      "The total size of all schemas, which every broker keeps on its heap; 0"
                          + " for a tenth of the heap. At the limit, registrations fail with error"
                          + " 42209."),
              text("milena.application-conf", "")
                  .doc(
                      "The path of application.conf; empty for none. bin/milena sets it. It"
                          + " cannot be set in a configuration file."),
              integer("milena.readiness.timeout.seconds", 300)
                  .atLeast(0)
                  .doc(
                      "How long after its start a broker reports that it is not ready while its replicas catch up."),
              text("milena.stop-timeout", "30s")
                  .doc(
                      "The timeout of each step of a graceful shutdown, with a unit. Logs are flushed for as long as one of them closes within this time. When it expires, the node stops abruptly.")));

  private LocalSettings() {}

  public static Collection<Setting> all() {
    return TABLE.values();
  }

  static Setting named(String name) {
    return TABLE.get(name);
  }
}
