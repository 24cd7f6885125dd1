package milena.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.KdcConfigKey;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/**
 * A Kerberos server on loopback with the service kafka/localhost and the user ann. This JVM uses no
 * other until it is closed.
 */
public final class TestKerberos implements AutoCloseable {
  private static final String CONFIG = "java.security.krb5.conf";
  private static final String REALM = "MILENA.TEST";

  private final SimpleKdcServer server;
  private final Path config;
  private final Path keys;
  private final Path keysOfAnn;

  /**
   * @param directory for the keys and the configuration
   */
  public TestKerberos(Path directory) throws IOException, KrbException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    server = new SimpleKdcServer();
    server.setWorkDir(directory.toFile());
    server.setKdcHost("localhost");
    server.setKdcRealm(REALM);
    server.setKdcTcpPort(port);
    server.setAllowUdp(false);
    // MIT's clients can't answer this server's demand for it.
    server.getKdcConfig().setBoolean(KdcConfigKey.PREAUTH_REQUIRED, false);
    server.init();
    server.start();
    keys = directory.resolve("keys");
    server.createAndExportPrincipals(keys.toFile(), "kafka/localhost", "ann");
    keysOfAnn = directory.resolve("keys-of-ann");
    server.exportPrincipal("ann", keysOfAnn.toFile());
    config = directory.resolve("kerberos.conf");
    Files.writeString(
        config,
        """
        [libdefaults]
        default_realm = %s
        udp_preference_limit = 1
        dns_lookup_kdc = false
        [realms]
        %s = {
          kdc = localhost:%d
        }
        """
            .formatted(REALM, REALM, port));
    System.setProperty(CONFIG, config.toString());
  }

  /** The JAAS entry for a login with the exported keys. */
  public String jaas(String principal) {
    return "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true"
        + " useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s@%s\";"
            .formatted(keys, principal, REALM);
  }

  /** With these variables, a program that is not in Java logs in as ann. */
  public List<String> environment() {
    return List.of(
        "KRB5_CONFIG=" + config, "KRB5_CLIENT_KTNAME=" + keysOfAnn, "KRB5CCNAME=MEMORY:ann");
  }

  @Override
  public void close() throws KrbException {
    System.clearProperty(CONFIG);
    server.stop();
  }
}
