package milena.node.network;

import static milena.testing.TestCertificate.CLIENT_AUTH;
import static milena.testing.TestCertificate.SERVER_AUTH;
import static milena.testing.TestCertificate.names;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import milena.broker.raft.MetadataLog;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.SettingsException;
import milena.kafka.authentication.TrialHandshake;
import milena.kafka.server.NodeConnections.Peer;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent;
import milena.testing.TestCertificate;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class NodeSecurityTest extends JUnitSuite {
  private final TestCertificate authority = TestCertificate.authority("CN=Authority");
  private final TestCertificate voter = authority.issue("CN=a", names("voter.example"));

  public NodeSecurityTest() throws GeneralSecurityException {}

  @Test
  public void onlyCertificatesOfNodesMayJoinTheCluster() throws Exception {
    try (NodeSecurity nodes = security(authority.issue("CN=own", names("own.test")))) {
      for (TestCertificate node :
          List.of(
              authority.issue("CN=own", names("own.test")),
              authority.issue("CN=broker,O=example"),
              authority.issue("", names("broker.test")))) {
        assertEquals(Optional.empty(), nodes.rejection(peer(null, session(node))));
      }
      for (TestCertificate client :
          List.of(
              voter,
              authority.issue("CN=address", names("other", "10.0.0.7")),
              authority.issue("CN=wildcard", names("*.example")),
              authority.issue("CN=voter.example"),
              authority.issue("CN=application", names("broker.test")),
              authority.issue("", names("*.test")),
              authority.issue("CN=ann,O=example", names("laptop.example")),
              authority.issue("CN=voter.example", names("laptop.example")),
              authority.issue("CN=voter.example", CLIENT_AUTH),
              authority.issue("CN=wildcard", CLIENT_AUTH, names("*.example")),
              authority.issue("CN=own", names("laptop.example")),
              authority.issue("CN=own", CLIENT_AUTH, names("own.test")),
              authority.issue("", names("laptop.example")))) {
        assertTrue(
            "" + client.certificate(), nodes.rejection(peer(null, session(client))).isPresent());
      }
      assertTrue("without TLS", nodes.rejection(peer(null, null)).isPresent());
      assertFalse("changed files", nodes.listener().reload());
    }
  }

  @Test
  public void onlyTrustedNodesMayUseACertificateAtTheOtherEnd() throws Exception {
    String broker = "CN=broker,O=example";
    TestCertificate namesake = TestCertificate.authority("CN=Authority");
    assertTrue(connects(authority.issue(broker, SERVER_AUTH), voter, "voter.example"));
    assertFalse(connects(authority.issue("CN=web", SERVER_AUTH), voter, "voter.example"));
    assertFalse(connects(namesake.issue(broker, SERVER_AUTH), voter, "voter.example"));
    for (byte[] usage : List.of(CLIENT_AUTH, SERVER_AUTH)) {
      assertTrue(connects(voter, authority.issue(broker, usage), "any.test"));
      assertFalse(connects(voter, authority.issue("CN=ann", usage), "any.test"));
      assertFalse(connects(voter, namesake.issue(broker, usage), "any.test"));
    }
    assertFalse("a controller's host is verified", connects(voter, voter, "10.0.0.7"));
  }

  private boolean connects(TestCertificate client, TestCertificate server, String host)
      throws Exception {
    try (NodeSecurity from = security(client);
        NodeSecurity to = security(server)) {
      return TrialHandshake.between(
              from.client().engine(host, 9093).orElseThrow(),
              to.listener().engine("", 1).orElseThrow())
          .failure()
          .isEmpty();
    }
  }

  @Test
  public void namesTheSettingThatIsMissing() throws Exception {
    try (NodeSecurity fine = security(voter);
        NodeSecurity foreign =
            security(TestCertificate.authority("CN=B").issue("CN=voter.example"))) {
      assertEquals(List.of(), fine.warnings("voter.example"));
      assertTrue(
          fine.namingAdvice("own.test").orElseThrow().contains("add User:CN=a to super.users"));
      assertTrue(foreign.warnings("voter.example").get(0).contains("ssl.truststore.location"));
    }
    Map<String, String> settings = settings(voter);
    settings.keySet().removeIf(name -> name.startsWith("ssl.keystore"));
    BrokerConfig withoutKey = BrokerConfig.parse(settings).config();
    String error = Assert.assertThrows(StartFailure.class, () -> security(withoutKey)).getMessage();
    assertTrue(error, error.endsWith("set listener.name.controller.ssl.keystore.location."));

    settings.put("ssl.keystore.location", "/nowhere/node.pem");
    BrokerConfig wrong = BrokerConfig.parse(settings).config();
    assertEquals(
        "Listener CONTROLLER can't use its certificates: ssl.keystore.location names"
            + " /nowhere/node.pem, which doesn't exist",
        Assert.assertThrows(StartFailure.class, () -> security(wrong)).getMessage());
  }

  @Test
  public void aCertificateNeverReplacesSasl() throws Exception {
    BrokerConfig config =
        BrokerConfig.parse(withSasl(settings(authority.issue("CN=broker,O=example")))).config();
    try (NodeSecurity nodes = security(config)) {
      assertEquals(
          Optional.of("a node must use SASL_SSL at this port"),
          nodes.rejection(peer(null, session(authority.issue("CN=broker,O=example")))));
    }
  }

  @Test
  public void saslIsRequiredWithTheDefaultMechanism() throws Exception {
    Map<String, String> settings = settings(voter);
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL");
    BrokerConfig config = BrokerConfig.parse(settings).config();
    String error = Assert.assertThrows(StartFailure.class, () -> security(config)).getMessage();
    assertTrue(error, error.contains("Nodes authenticate with GSSAPI"));
    assertTrue(error, error.contains("write CONTROLLER:SSL in listener.security.protocol.map"));
  }

  @Test
  public void anExpiredCertificateIsNoReplacement() throws Exception {
    try (NodeSecurity nodes = security(expired())) {
      ListenerSecurity next =
          BrokerConfig.parse(settings(expired())).config().security().get("CONTROLLER");
      String error =
          Assert.assertThrows(SettingsException.class, () -> nodes.listener().reload(next))
              .getMessage();
      assertTrue(error, error.contains("expired on 1970"));
    }
  }

  private TestCertificate expired() throws GeneralSecurityException {
    return authority.issue(Instant.EPOCH, TestCertificate.generate("secp256r1"), "CN=a");
  }

  @Test
  public void theAdviceWorksInAPropertiesFile() throws Exception {
    for (String subject : List.of("O=Example\\, Inc.", "O=Zürich 東京", "")) {
      SSLSession peer = session(authority.issue(subject, names("new.test")));
      Properties file = new Properties();
      try (NodeSecurity nodes = security(voter)) {
        String line =
            rejection(nodes, peer)
                .orElseThrow()
                .replaceAll(".* add (.*) to super.users.*", "entry=$1");
        file.load(new ByteArrayInputStream(line.getBytes(StandardCharsets.US_ASCII)));
      }
      Map<String, String> settings = settings(voter);
      settings.put("super.users", file.getProperty("entry"));
      try (NodeSecurity nodes = security(BrokerConfig.parse(settings).config())) {
        assertEquals(Optional.empty(), rejection(nodes, peer));
      }
    }
  }

  @Test
  public void aSharedCertificateMayBeRenewedWithMoreNames() throws Exception {
    try (NodeSecurity nodes = security(authority.issue("CN=own", names("a", "b")))) {
      for (byte[] names : List.of(names("b", "a"), names("a", "b", "c"), names("a"))) {
        assertEquals(Optional.empty(), rejection(nodes, session(authority.issue("CN=own", names))));
      }
      assertTrue(rejection(nodes, session(authority.issue("CN=own", names("a", "c")))).isPresent());
      assertTrue(rejection(nodes, session(authority.issue("CN=own"))).isPresent());
    }
  }

  @Test
  public void onlyAnAclThatNamesThePrincipalMakesANode() throws Exception {
    TestCertificate broker = authority.issue("CN=new", names("new.test"));
    Map<String, String> tls = withAuthorizer(settings(voter));
    Map<String, String> sasl = withAuthorizer(withSasl(settings(voter)));
    Map<Map<String, String>, Peer> peers =
        Map.of(
            tls,
            peer(null, session(broker)),
            sasl,
            peer(new KafkaPrincipal("User", "CN=new"), null));
    AccessControlEntry named = acl("User:CN=new", "*", CLUSTER_ACTION, ALLOW);
    Map<List<AccessControlEntry>, Boolean> cases =
        Map.of(
            List.of(), false,
            List.of(named), true,
            List.of(acl("User:CN=new", "127.0.0.0/8", ALL, ALLOW)), true,
            List.of(acl("User:CN=new", "192.0.2.1", ALL, ALLOW), acl("User:*", "*", ALL, ALLOW)),
                false,
            List.of(acl("User:CN=new", "*", ALTER, ALLOW)), false,
            List.of(acl("User:*", "*", CLUSTER_ACTION, ALLOW)), false,
            List.of(named, acl("User:*", "127.0.0.1", ALL, DENY)), false);
    peers.forEach(
        (settings, peer) ->
            cases.forEach(
                (acls, isNode) -> {
                  try (NodeSecurity nodes = security(settings, new StoredAcls(acls, 2))) {
                    assertEquals("" + acls, isNode, nodes.rejection(peer).isEmpty());
                  }
                }));
    try (NodeSecurity restarted = security(tls, new StoredAcls(List.of(named), -1))) {
      assertTrue(
          restarted.rejection(peers.get(tls)).orElseThrow().contains(NodePrincipals.NO_METADATA));
    }
    try (NodeSecurity nodes = security(tls, new StoredAcls(List.of(named), 2))) {
      assertEquals(Optional.empty(), rejection(nodes, session(broker)));
      assertTrue(
          "an ACL names no controller",
          nodes.rejection(session(broker), new Address("10.0.0.7", 9093)).isPresent());
    }
  }

  @Test
  public void aControllerMustBeInItsOwnSuperUsersUnlessItSharesTheCertificate() throws Exception {
    Map<String, String> settings = settings(voter);
    settings.put("process.roles", "controller");
    settings.put("node.id", "2");
    settings.put("listeners", "CONTROLLER://:9093");
    Address address = new Address("10.0.0.7", 9093);
    SSLSession other = session(authority.issue("CN=broker,O=example"));
    try (NodeSecurity nodes = security(BrokerConfig.parse(settings).config())) {
      assertEquals(Optional.empty(), nodes.rejection(session(voter), address));
      assertTrue(nodes.rejection(other, address).orElseThrow().contains("add User:CN=a to"));
      assertTrue(nodes.warnings("Voter.example").toString().contains("add User:CN=a to"));
    }
    settings.merge("super.users", ";User:CN=a", String::concat);
    try (NodeSecurity nodes = security(BrokerConfig.parse(settings).config())) {
      assertEquals(Optional.empty(), nodes.rejection(other, address));
      assertEquals(List.of(), nodes.warnings("Voter.example"));
    }
  }

  @Test
  public void withoutAnAuthorizerOnlyTheSettingsNameNodes() throws Exception {
    try (NodeSecurity nodes = security(BrokerConfig.parse(withSasl(settings(voter))).config())) {
      for (String user : List.of("node", "admin", "ann")) {
        Peer peer = peer(new KafkaPrincipal("User", user), null);
        assertEquals(user, user.equals("ann"), nodes.rejection(peer).isPresent());
      }
    }
    Map<String, String> settings = settings(voter);
    settings.put(
        "listener.name.controller.ssl.principal.mapping.rules", "RULE:^CN=milena-[0-9]+$/node/");
    settings.put("super.users", "User:node");
    try (NodeSecurity nodes = security(BrokerConfig.parse(settings).config())) {
      assertEquals(Optional.empty(), rejection(nodes, session(authority.issue("CN=milena-4"))));
      assertTrue(rejection(nodes, session(authority.issue("CN=milena-app"))).isPresent());
    }
  }

  private static Map<String, String> withAuthorizer(Map<String, String> settings) {
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("allow.everyone.if.no.acl.found", "true");
    settings.merge("super.users", ";User:*", String::concat);
    return settings;
  }

  private static Map<String, String> withSasl(Map<String, String> settings) {
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL");
    settings.put("sasl.mechanism.controller.protocol", "PLAIN");
    settings.put(
        "listener.name.controller.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"secret\";");
    return settings;
  }

  private static AccessControlEntry acl(
      String principal, String host, AclOperation operation, AclPermissionType type) {
    return new AccessControlEntry(principal, host, operation, type);
  }

  /**
   * A log with these ACLs on the cluster.
   *
   * @param leader -1 for none
   */
  private record StoredAcls(List<AccessControlEntry> acls, int leader) implements MetadataLog {
    @Override
    public ClusterImage image() {
      ResourcePattern cluster =
          new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
      List<MetadataEvent> events =
          new ArrayList<>(List.of(new ClusterEvent.ClusterNamed("cluster")));
      acls.forEach(each -> events.add(new SecurityEvent.AclCreated(new AclBinding(cluster, each))));
      return ClusterImage.EMPTY.applyAll(events);
    }

    @Override
    public CompletionStage<Void> append(long term, long first, List<MetadataEvent> events) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void observe(Observer observer) {
      observer.onImage(image());
      observer.onLeader(leader);
    }

    @Override
    public void close() {}

    @Override
    public void abandon() {}
  }

  private static NodeSecurity security(Map<String, String> settings, MetadataLog log) {
    BrokerConfig config = BrokerConfig.parse(settings).config();
    return new NodeSecurity(
        config, config.quorum().voters(), CompletableFuture.completedFuture(log));
  }

  private static Peer peer(KafkaPrincipal user, SSLSession session) {
    return new Peer(user, session, InetAddress.getLoopbackAddress());
  }

  /** The verdict of a node that has connected to a broker. */
  private static Optional<String> rejection(NodeSecurity nodes, SSLSession session) {
    return nodes.rejection(session, new Address("broker", 9493));
  }

  private Map<String, String> settings(TestCertificate own) throws GeneralSecurityException {
    Map<String, String> settings = own.settings();
    settings.put("process.roles", "broker");
    settings.put("node.id", "1");
    settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
    settings.put("controller.quorum.voters", "2@Voter.example:9093,3@10.0.0.7:9093");
    settings.put("super.users", "User:admin; User:CN=broker,O=example;Host:broker.test");
    settings.put("ssl.truststore.certificates", TestCertificate.pem(authority.chain()));
    return settings;
  }

  private NodeSecurity security(TestCertificate own) throws GeneralSecurityException {
    return security(BrokerConfig.parse(settings(own)).config());
  }

  private static NodeSecurity security(BrokerConfig config) {
    return new NodeSecurity(config, config.quorum().voters(), new CompletableFuture<>());
  }

  /** A session whose peer has shown this certificate. */
  private static SSLSession session(TestCertificate peer) {
    return (SSLSession)
        Proxy.newProxyInstance(
            NodeSecurityTest.class.getClassLoader(),
            new Class<?>[] {SSLSession.class},
            (proxy, method, arguments) -> new Certificate[] {peer.certificate()});
  }
}
