package milena.it.encryption;

import static milena.common.config.LogConfig.ENCRYPTION_KEY;
import static milena.encryption.runtime.KeySettings.KEY_FILE;
import static milena.encryption.runtime.KeySettings.TOKEN_FILE;
import static milena.encryption.runtime.KeySettings.UNWRAP;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.Installed;
import milena.node.MilenaNode;
import milena.node.Warnings;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The wrapping key is rotated in a real Vault, which the test starts for itself. */
@Category(Slow.class)
public class VaultIT extends JUnitSuite {
  private static final String TOKEN = "token-of-the-test";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path root;
  private Process vault;
  private String address;

  @Before
  public void startVault() throws IOException {
    Prerequisite.require("Vault", Installed.isPresent("vault", "version"));
    root = folder.getRoot().toPath();
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      address = "127.0.0.1:" + free.getLocalPort();
    }
    Path log = root.resolve("vault.log");
    // Without this, it would also listen at the next port, which may be taken.
    Path config = Files.writeString(root.resolve("vault.hcl"), "disable_clustering = true");
    ProcessBuilder server =
        new ProcessBuilder(
            "vault",
            "server",
            "-dev",
            "-dev-no-store-token",
            "-dev-root-token-id=" + TOKEN,
            "-dev-listen-address=" + address,
            "-config=" + config);
    server.environment().keySet().removeIf(name -> name.startsWith("VAULT_"));
    server.environment().put("HOME", root.toString());
    vault = server.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Await.until(
        "Vault is up", () -> !vault.isAlive() || Files.readString(log).contains("Root Token"));
    assertTrue(Files.readString(log), vault.isAlive());
  }

  @After
  public void stopVault() throws InterruptedException {
    if (vault != null) {
      vault.destroyForcibly().waitFor();
    }
  }

  @Test
  public void aNewWrappingKeyChangesNoSegment() throws Exception {
    post("sys/mounts/transit", "{\"type\": \"transit\"}");
    post("transit/keys/milena", "{}");
    Path keys = root.resolve("keys");
    Path config =
        Files.write(
            root.resolve("server.properties"),
            List.of(
                KEY_FILE + "=" + keys,
                UNWRAP + "=vault:http://" + address + "/transit/milena",
                TOKEN_FILE + "=" + Files.writeString(root.resolve("token"), TOKEN),
                ENCRYPTION_KEY + "=shop-1",
                "log.dirs=" + root.resolve("data")));
    KeysIT.milena("keys", "new", "shop-1", "--config", config).printed(", wrapped.");
    MilenaNode.Builder builder = MilenaNode.builder();
    for (String line : Files.readAllLines(config)) {
      builder.config(line.split("=")[0], line.split("=")[1]);
    }
    // The broker checks its token and its keys ten times per TTL.
    String created = post("auth/token/create", "{\"period\": \"30s\"}");
    Files.writeString(
        root.resolve("token"),
        new ObjectMapper().readTree(created).path("auth").path("client_token").asText());
    Path segment = root.resolve("data/cards-0/00000000000000000000.log");
    byte[] before;
    Path oldKeys = Files.copy(keys, root.resolve("old-keys"));
    Path newKeys = Files.copy(keys, root.resolve("new-keys"));
    try (MilenaNode node = builder.start()) {
      String servers = node.bootstrapServers();
      KeysIT.write(servers, "cards");
      before = Files.readAllBytes(segment);
      post("transit/keys/milena/rotate", "{}");
      KeysIT.milena("keys", "rewrap", "--config", config, "--key-file", newKeys).printed("shop-1");
      awaitOutput(servers, "keys status", "v1 on 1");
      awaitOutput(servers, "cluster health", "All is well");

      post("transit/keys/milena/config", "{\"min_decryption_version\": 2}");
      awaitOutput(servers, "cluster health", "can no longer load shop-1");
      assertEquals(1, KeysIT.read(servers, "cards").size());

      Files.move(newKeys, keys, StandardCopyOption.ATOMIC_MOVE);
      awaitOutput(servers, "keys status", "v2 on 1");
      awaitOutput(servers, "cluster health", "All is well");
    }
    Files.writeString(root.resolve("token"), TOKEN);

    try (MilenaNode node = builder.start()) {
      assertEquals(1, KeysIT.read(node.bootstrapServers(), "cards").size());
    }
    assertArrayEquals(before, Files.readAllBytes(segment));
    String rejection =
        KeysIT.milena("log", "show", segment, "--config", config, "--key-file", oldKeys).errors();
    assertTrue(rejection, rejection.contains("status 400"));
  }

  @Test
  public void plainKeysMoveToVaultAndTheTokenIsRenewedUntilItCannotBe() throws Exception {
    post("sys/mounts/transit", "{\"type\": \"transit\"}");
    post("transit/keys/milena", "{}");
    post("transit/keys/bank", "{}");
    Path keys = Files.writeString(root.resolve("keys"), "shop-1 = " + TestKeys.base64(1));
    Path token = Files.writeString(root.resolve("token"), TOKEN);
    Map<String, String> settings =
        Map.of(
            "log.dirs",
            root.resolve("data").toString(),
            KEY_FILE,
            keys.toString(),
            UNWRAP,
            "vault:http://" + address + "/transit/milena",
            TOKEN_FILE,
            token.toString());
    Path config =
        Files.write(
            root.resolve("server.properties"),
            settings.entrySet().stream().map(Object::toString).toList());
    KeysIT.milena("keys", "rewrap", "--config", config).printed("shop-1");
    KeysIT.milena("keys", "new", "bank-17", "--wrapping-key", "bank", "--config", config)
        .succeeded();
    String lines = Files.readString(keys);
    assertTrue(
        lines, lines.matches("shop-1 = wrapped vault:.*\nbank-17 = wrapped bank vault:.*\n"));

    MilenaNode.Builder builder = MilenaNode.builder().config(ENCRYPTION_KEY, "bank-17");
    settings.forEach(builder::config);
    ObjectMapper json = new ObjectMapper();
    String created = post("auth/token/create", "{\"ttl\": \"9s\", \"explicit_max_ttl\": \"14s\"}");
    String own = json.readTree(created).path("auth").path("client_token").asText();
    Files.writeString(token, own);
    try (Warnings warnings = new Warnings("milena");
        MilenaNode node = builder.start()) {
      KeysIT.write(node.bootstrapServers(), "cards");
      String lookUp = "{\"token\": \"" + own + "\"}";
      Await.until(
          "it is renewed", () -> post("auth/token/lookup", lookUp).contains("last_renewal"));
      Await.until("it warns", () -> !warnings.containing("Vault token expires").isEmpty());
      Await.until("it has expired", () -> !warnings.containing("status 403").isEmpty());
      assertEquals(1, KeysIT.read(node.bootstrapServers(), "cards").size());
    }
  }

  private static void awaitOutput(String servers, String command, String text) {
    String[] words = command.split(" ");
    Await.until(
        command + " prints " + text,
        () -> KeysIT.milena(words[0], words[1], "-b", servers).output().contains(text));
  }

  private String post(String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path))
            .header("X-Vault-Token", TOKEN)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(response.body(), 2, response.statusCode() / 100);
    return response.body();
  }
}
