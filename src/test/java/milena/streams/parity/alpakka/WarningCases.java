package milena.streams.parity.alpakka;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.streams.parity.ClientLog;

/**
 * Each kind of source and sink with a wrong configuration. The target creates no topics, and has a
 * SASL listener whose user has no ACL.
 */
public final class WarningCases extends StreamScenario {
  /** Shorter than the timeouts after which a stream fails or warns for other reasons. */
  private static final Duration PROMPTLY = Duration.ofSeconds(25);

  private static final String CLOSED_PORT = "127.0.0.1:1";

  public void unknownTopic() throws Exception {
    expectWarnings(Map.of(), "UNKNOWN_TOPIC_OR_PARTITION");
  }

  public void closedPort() throws Exception {
    expectWarnings(Map.of("bootstrap.servers", CLOSED_PORT), CLOSED_PORT);
  }

  public void wrongSecurityProtocol() throws Exception {
    expectWarnings(Map.of("bootstrap.servers", saslServers()), saslServers());
  }

  public void wrongPassword() throws Exception {
    expectWarnings(login("wrong"), saslServers());
  }

  public void missingAcl() throws Exception {
    // Alpakka's transactional sink fails without a line in the log.
    if (!IS_ALPAKKA) {
      expectWarnings(login("secret"), "lacks an ACL");
    }
  }

  private String saslServers() {
    return target.system().settings().config().getString("parity.sasl-servers");
  }

  private Map<String, String> login(String password) {
    return Map.of(
        "bootstrap.servers",
        saslServers(),
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "PLAIN",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"alice\" password=\""
            + password
            + "\";");
  }

  /** Each stream's client id and missing topic have its name, which a warning must contain. */
  private void expectWarnings(Map<String, String> wrong, String words) throws Exception {
    String topic = topic(1, 1);
    Set<String> silent = new TreeSet<>();
    try (ClientLog log = new ClientLog()) {
      for (String protocol : PROTOCOLS) {
        for (SourcePipeline kind : SourcePipeline.values()) {
          String name = group + "-" + protocol + "-" + kind + "-source";
          silent.add(name);
          var consuming = consuming(name, protocol).withClientId(name).withProperties(wrong);
          kind.of(consuming, producing(), committing(), name, topic).run(materializer);
        }
      }
      for (SinkPipeline kind : SinkPipeline.values()) {
        String name = group + "-" + kind + "-sink";
        silent.add(name);
        var producing =
            producing()
                .withProperty("client.id", name)
                .withProperty("max.block.ms", "20000")
                .withProperties(wrong);
        kind.of(
                consuming(name, "classic").withCommitTimeout(Duration.ofSeconds(1)),
                producing,
                committing(),
                topic,
                value -> record(name, value))
            .run(materializer);
      }
      expectWithin(
          PROMPTLY,
          "streams without a warning",
          Set.of(),
          () -> {
            silent.removeIf(name -> log.hasLineWith(name, words));
            return silent;
          });
    }
  }
}
