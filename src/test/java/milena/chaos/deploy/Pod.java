package milena.chaos.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.chaos.process.Namespaces;

/**
 * A pod's one container, with the volumes, the readiness probe and the hook of its specification.
 */
final class Pod {
  private static final HttpClient PROBES = HttpClient.newHttpClient();

  record Machine(Path home, ControlPlane api, Namespaces network, Command podman) {}

  private final Machine machine;
  private final JsonNode spec;
  private final JsonNode container;
  private final String name;
  private final String uid;
  private final int place;
  private Process process;
  private Process preStop;
  private boolean isSignalled;
  private String reported = "";

  Pod(Machine machine, JsonNode object, int place) {
    this.machine = machine;
    this.spec = object.get("spec");
    this.container = spec.at("/containers/0");
    this.name = object.at("/metadata/name").asText();
    this.uid = object.at("/metadata/uid").asText();
    this.place = place;
  }

  String name() {
    return name;
  }

  int place() {
    return place;
  }

  String address() {
    return machine.network.host(place);
  }

  /** Returns false once the pod has ended for good. */
  boolean follow(JsonNode object) throws IOException {
    boolean isDeleted = object.get("metadata").has("deletionTimestamp");
    boolean isRunning = process != null && process.isAlive();
    if (isDeleted && !isRunning) {
      return false;
    } else if (isDeleted) {
      terminate();
    } else if (process != null
        && !isRunning
        && spec.get("restartPolicy").asText().equals("Never")) {
      report(process.exitValue() == 0 ? "Succeeded" : "Failed", false);
      return false;
    } else if (!isRunning) {
      process = run().start(log());
    } else {
      for (JsonNode volume : spec.get("volumes")) {
        if (volume.has("configMap")) {
          prepare(volume);
        }
      }
    }
    report("Running", isReady());
    return true;
  }

  private Path log() {
    return machine.home.resolve(name + ".log");
  }

  private void terminate() throws IOException {
    JsonNode hook = container.at("/lifecycle/preStop/exec/command");
    if (preStop == null && !hook.isMissingNode()) {
      preStop = machine.podman.with("exec", uid, words(hook)).start(log());
    } else if (!isSignalled && (preStop == null || !preStop.isAlive())) {
      isSignalled = machine.podman.attempt("kill", "--signal=TERM", uid).exitCode() == 0;
    }
  }

  private Command run() throws IOException {
    JsonNode security = spec.get("securityContext");
    Command run =
        machine.podman.with(
            "run",
            "--rm",
            "--pull=never",
            "--name=" + uid,
            "--hostname=" + name,
            "--network=ns:" + machine.network.file(place),
            "--no-hosts",
            "--http-proxy=false",
            "--env=KUBERNETES_SERVICE_HOST=" + machine.network.host(ControlPlane.HOST),
            "--env=KUBERNETES_SERVICE_PORT=" + ControlPlane.PORT,
            "--user=" + security.get("runAsUser") + ":" + security.get("runAsGroup"),
            "--read-only",
            "--read-only-tmpfs=false",
            "--image-volume=ignore",
            "--cap-drop=all",
            "--security-opt=no-new-privileges");
    for (String file : List.of("hosts", "resolv.conf", "host.conf")) {
      run = run.with("--volume=" + machine.home.resolve(file) + ":/etc/" + file + ":ro");
    }
    Map<String, Path> volumes = new HashMap<>();
    for (JsonNode volume : spec.get("volumes")) {
      volumes.put(volume.get("name").asText(), prepare(volume));
    }
    for (JsonNode mount : container.get("volumeMounts")) {
      run =
          run.with(
              "--volume="
                  + volumes.get(mount.get("name").asText())
                  + ":"
                  + mount.get("mountPath").asText());
    }
    for (JsonNode variable : container.path("env")) {
      run =
          run.with(
              "--env=" + variable.get("name").asText() + "=" + variable.path("value").asText());
    }
    return run.with(container.get("image").asText(), words(container.get("command")));
  }

  private Path prepare(JsonNode volume) throws IOException {
    String claim = volume.at("/persistentVolumeClaim/claimName").asText();
    String owner =
        claim.isEmpty()
            ? uid
            : machine.api.get("persistentvolumeclaims/" + claim).at("/metadata/uid").asText();
    Path directory =
        Files.createDirectories(
            machine.home.resolve("volumes").resolve(owner + "-" + volume.get("name").asText()));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    if (volume.has("configMap") || volume.has("secret")) {
      String source =
          volume.has("secret")
              ? "secrets/" + volume.at("/secret/secretName").asText()
              : "configmaps/" + volume.at("/configMap/name").asText();
      JsonNode data = machine.api.get(source).path("data");
      for (Map.Entry<String, JsonNode> file : data.properties()) {
        byte[] bytes = file.getValue().asText().getBytes(StandardCharsets.UTF_8);
        Path next = directory.resolve(".next");
        Files.write(next, volume.has("secret") ? Base64.getDecoder().decode(bytes) : bytes);
        Files.move(next, directory.resolve(file.getKey()), StandardCopyOption.ATOMIC_MOVE);
      }
      for (File file : directory.toFile().listFiles(File::isFile)) {
        if (!data.has(file.getName())) {
          Files.delete(file.toPath());
        }
      }
    }
    return directory;
  }

  private boolean isReady() {
    JsonNode probe = container.at("/readinessProbe/httpGet");
    for (JsonNode port : container.path("ports")) {
      if (port.get("name").equals(probe.get("port"))) {
        URI url =
            URI.create(
                "http://"
                    + address()
                    + ":"
                    + port.get("containerPort")
                    + probe.get("path").asText());
        return PROBES
            .sendAsync(
                HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(5)).build(),
                HttpResponse.BodyHandlers.discarding())
            .handle((response, failure) -> failure == null && response.statusCode() == 200)
            .join();
      }
    }
    return probe.isMissingNode();
  }

  private void report(String phase, boolean isReady) {
    String status =
        """
        {"status": {"phase": "%s", "podIP": "%s", "podIPs": [{"ip": "%2$s"}], "conditions": [
          {"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}
        """
            .formatted(phase, address(), isReady ? "True" : "False");
    if (!status.equals(reported)
        && machine.api.call("PATCH", "pods/" + name + "/status", status).has("spec")) {
      reported = status;
    }
  }

  private static List<String> words(JsonNode array) {
    List<String> words = new ArrayList<>();
    array.forEach(word -> words.add(word.asText()));
    return words;
  }
}
