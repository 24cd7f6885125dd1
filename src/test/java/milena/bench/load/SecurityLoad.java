package milena.bench.load;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient.ScramSaslClientFactory;

/** This program creates a user, ACLs and many connections for secure.sh. */
public final class SecurityLoad {
  private static final String USER = "ann";
  private static final String PASSWORD = "secret";
  private static final String MECHANISM = "SCRAM-SHA-512";
  private static final int CLIENTS = 8;
  private static final int RULES_AT_ONCE = 1000;
  private static final short SASL_HANDSHAKE = 17;
  private static final short SASL_AUTHENTICATE = 36;
  private static final short API_VERSIONS = 18;

  private SecurityLoad() {}

  public static void main(String[] args) throws Exception {
    String server = args[1];
    switch (args[0]) {
      case "user" -> addUser(server);
      case "rules" -> addRules(server, args[2], Integer.parseInt(args[3]));
      case "connect" -> connect(server, trusting(args[2]), args[3], Integer.parseInt(args[4]));
      case "silent" -> holdSilent(server, Integer.parseInt(args[2]));
      default -> throw new IllegalArgumentException(args[0]);
    }
    System.exit(0);
  }

  private static void addUser(String server) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", server))) {
      ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion(USER, info, PASSWORD)))
          .all()
          .get();
    }
  }

  /** Lets the user write to one topic, among many rules about others. */
  private static void addRules(String server, String topic, int count) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", server))) {
      List<AclBinding> rules = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        rules.add(
            new AclBinding(
                new ResourcePattern(
                    ResourceType.TOPIC,
                    i == 0 ? topic : "other-" + i,
                    i % 2 == 0 ? PatternType.LITERAL : PatternType.PREFIXED),
                new AccessControlEntry(
                    "User:" + (i % 10 == 0 ? USER : "user-" + i),
                    "*",
                    AclOperation.WRITE,
                    AclPermissionType.ALLOW)));
        if (rules.size() == RULES_AT_ONCE || i == count - 1) {
          admin.createAcls(rules).all().get();
          rules.clear();
        }
      }
    }
  }

  // Connections.

  private static SocketFactory trusting(String store) throws Exception {
    KeyStore trusted = KeyStore.getInstance(Path.of(store).toFile(), PASSWORD.toCharArray());
    TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
    managers.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  /** Opens connections one after another, over a few threads, until each is served. */
  private static void connect(String server, SocketFactory tls, String protocol, int count)
      throws Exception {
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    List<Future<?>> done = new ArrayList<>();
    long start = System.nanoTime();
    for (int i = 0; i < count; i++) {
      done.add(
          clients.submit(
              () -> {
                try (Socket socket = tls.createSocket()) {
                  socket.setTcpNoDelay(true);
                  socket.connect(address(server));
                  if (protocol.equals("SASL_SSL")) {
                    logIn(socket);
                  }
                  call(socket, API_VERSIONS, 0, new byte[0]);
                }
                return null;
              }));
    }
    for (Future<?> each : done) {
      each.get();
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    System.out.printf("\"connections_per_s\":%.0f%n", count / seconds);
  }

  private static InetSocketAddress address(String server) {
    String[] parts = server.split(":");
    return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
  }

  private static void logIn(Socket socket) throws IOException {
    SaslClient client =
        new ScramSaslClientFactory()
            .createSaslClient(
                new String[] {MECHANISM}, null, "kafka", "", Map.of(), SecurityLoad::answer);
    byte[] name = MECHANISM.getBytes(StandardCharsets.UTF_8);
    call(socket, SASL_HANDSHAKE, 1, withLength(Short.BYTES, name)).readFully(new byte[2]);
    byte[] token = client.evaluateChallenge(new byte[0]);
    while (!client.isComplete()) {
      DataInputStream response =
          call(socket, SASL_AUTHENTICATE, 0, withLength(Integer.BYTES, token));
      if (response.readShort() != 0) {
        throw new IOException("The login failed");
      }
      response.readShort(); // no message
      byte[] challenge = new byte[response.readInt()];
      response.readFully(challenge);
      token = client.evaluateChallenge(challenge);
    }
  }

  private static void answer(Callback[] asked) {
    for (Callback each : asked) {
      if (each instanceof NameCallback name) {
        name.setName(USER);
      } else if (each instanceof PasswordCallback secret) {
        secret.setPassword(PASSWORD.toCharArray());
      }
    }
  }

  private static byte[] withLength(int lengthBytes, byte[] value) {
    byte[] all = new byte[lengthBytes + value.length];
    all[lengthBytes - 2] = (byte) (value.length >> 8);
    all[lengthBytes - 1] = (byte) value.length;
    System.arraycopy(value, 0, all, lengthBytes, value.length);
    return all;
  }

  /** Sends a request without a client id, and returns its response after the header. */
  private static DataInputStream call(Socket socket, short api, int version, byte[] body)
      throws IOException {
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.writeInt(10 + body.length);
    out.writeShort(api);
    out.writeShort(version);
    out.writeInt(1);
    out.writeShort(-1);
    out.write(body);
    out.flush();
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] response = new byte[in.readInt()];
    in.readFully(response);
    DataInputStream rest = new DataInputStream(new ByteArrayInputStream(response));
    rest.readInt();
    return rest;
  }

  /**
   * Keeps so many connections open that never say anything, until its own input ends. The server
   * closes each after a while; another takes its place.
   */
  private static void holdSilent(String server, int count) throws IOException {
    List<Socket> silent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      silent.add(new Socket());
      silent.get(i).connect(address(server));
    }
    System.out.println("open");
    int next = 0;
    while (System.in.available() == 0) {
      Socket socket = silent.get(next);
      socket.setSoTimeout(1);
      try {
        if (socket.getInputStream().read() < 0) {
          socket.close();
          silent.set(next, new Socket());
          silent.get(next).connect(address(server));
        }
      } catch (SocketTimeoutException stillOpen) {
        // It counts.
      }
      next = (next + 1) % count;
    }
  }
}
