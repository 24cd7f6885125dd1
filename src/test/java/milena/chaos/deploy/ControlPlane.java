package milena.chaos.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import milena.chaos.process.Namespaces;
import milena.it.fixture.Await;
import milena.testing.TestCertificate;

/** Kubernetes' API server and controllers, with the namespace "n", in a network namespace. */
final class ControlPlane implements AutoCloseable {
  /** Its place in the network. */
  static final int HOST = 1;

  static final int PORT = 6443;

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path home;
  private final Namespaces network;
  private final String token = UUID.randomUUID().toString();
  private final List<Process> processes = new ArrayList<>();
  private HttpClient client;

  ControlPlane(Path home, Namespaces network) {
    this.home = home;
    this.network = network;
  }

  void start() throws IOException, GeneralSecurityException {
    Path key = home.resolve("kubernetes.key");
    Path certificate = home.resolve("kubernetes.crt");
    Command.of(
            "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=kubernetes")
        .run(
            "-addext",
            "subjectAltName=IP:" + network.host(HOST),
            "-keyout",
            key,
            "-out",
            certificate);
    client = HttpClient.newBuilder().sslContext(TestCertificate.trusting(certificate)).build();
    Files.writeString(
        home.resolve("kubeconfig"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
        users: [{name: test, user: {token: "%s"}}]
        contexts: [{name: test, context: {cluster: test, user: test, namespace: "n"}}]
        """
            .formatted(server(), certificate, token));
    run("etcd", "--data-dir=" + home.resolve("etcd"), "--unsafe-no-fsync");
    run(
        "kube-apiserver",
        "--etcd-servers=http://127.0.0.1:2379",
        "--advertise-address=" + network.host(HOST),
        "--tls-cert-file=" + certificate,
        "--tls-private-key-file=" + key,
        "--token-auth-file="
            + Files.writeString(home.resolve("tokens"), token + ",admin,1,system:masters\n"),
        "--authorization-mode=RBAC",
        "--service-cluster-ip-range=10.78.0.0/24",
        "--service-account-key-file=" + key,
        "--service-account-signing-key-file=" + key,
        "--service-account-issuer=https://kubernetes.default.svc");
    Command kubectl = tool("kubectl");
    Await.until(
        "the API server is ready",
        () -> kubectl.attempt("get", "--raw", "/readyz").exitCode() == 0);
    run(
        "kube-controller-manager",
        "--kubeconfig=" + home.resolve("kubeconfig"),
        "--leader-elect=false",
        "--secure-port=0",
        // A namespace whose pods have a long grace period is deleted only at the next resync.
        "--namespace-sync-period=10s",
        "--root-ca-file=" + certificate,
        "--service-account-private-key-file=" + key,
        "--controllers=statefulset,job,serviceaccount,serviceaccount-token,namespace,endpoint,disruption,garbagecollector,pvc-protection");
    kubectl.run("create", "namespace", "n");
    kubectl.run("label", "namespace", "n", "pod-security.kubernetes.io/enforce=restricted");
    Await.until("the controllers run", () -> !list("serviceaccounts").isEmpty());
  }

  private void run(String... command) throws IOException {
    processes.add(
        0,
        Command.of(network.inside(HOST, List.of(command)))
            .start(home.resolve(command[0] + ".log")));
  }

  private String server() {
    return "https://" + network.host(HOST) + ":" + PORT;
  }

  /** kubectl or helm, for this cluster. */
  Command tool(String name) {
    return Command.of(name)
        .in(
            Map.of(
                "KUBECONFIG",
                home.resolve("kubeconfig").toString(),
                "NO_PROXY",
                "*",
                "HOME",
                home.toString()));
  }

  JsonNode list(String kind) {
    return get(kind).path("items");
  }

  JsonNode get(String path) {
    return call("GET", path, "");
  }

  /** Returns the object, or a status if it is missing or has changed meanwhile. */
  JsonNode call(String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(server() + "/api/v1/namespaces/n/" + path))
            .timeout(Duration.ofMinutes(1))
            .header("Authorization", "Bearer " + token)
            .header(
                "Content-Type",
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    try {
      HttpResponse<String> response =
          client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
      if (response.statusCode() >= 400
          && response.statusCode() != 404
          && response.statusCode() != 409) {
        throw new IOException(method + " " + path + ": " + response.body());
      }
      return JSON.readTree(response.body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
