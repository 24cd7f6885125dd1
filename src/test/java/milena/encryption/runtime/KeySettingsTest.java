package milena.encryption.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static milena.common.config.LogConfig.ENCRYPTION_KEY;
import static milena.encryption.runtime.KeySettings.TOKEN_FILE;
import static milena.encryption.runtime.KeySettings.UNWRAP;
import static milena.encryption.runtime.TestKeys.base64;
import static milena.encryption.runtime.TestKeys.key;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import milena.common.StartFailure;
import milena.node.settings.Settings;
import milena.record.EncryptionKey;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Each source gives its keys, and no failure repeats what a source was given or has said. */
public class KeySettingsTest extends JUnitSuite {
  private static final String SECRET = "sEcReT";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** Takes the wrapped text for the number of a key. */
  public static final class Plugin {
    public byte[] unwrap(String name, String wrapped) {
      return name.equals("a") ? TestKeys.secret(Integer.parseInt(wrapped)) : new byte[3];
    }
  }

  private static KeySettings settings(Map<String, String> given) {
    Settings settings = Settings.of(given);
    return new KeySettings(settings.local(), settings.brokerSettings());
  }

  private static CompletableFuture<EncryptionKey> open(Map<String, String> given, String line) {
    return settings(given).open(KeyLine.parse(line));
  }

  private static void assertFails(String words, CompletableFuture<?> call) {
    Throwable failure = Assert.assertThrows(CompletionException.class, call::join).getCause();
    assertTrue(failure.getMessage(), failure.getMessage().contains(words));
    assertFalse(failure.getMessage(), failure.getMessage().contains(SECRET));
    assertEquals(null, failure.getCause());
  }

  private Path file(String name, String text) throws IOException {
    return Files.writeString(folder.getRoot().toPath().resolve(name), text);
  }

  @Test
  public void theDefaultKeyHasOneNameInAllFiles() throws IOException {
    for (Path file :
        List.of(
            file("a.properties", "milena.encryption.key=shop"),
            file("b.conf", "milena.encryption { key = shop }"),
            file("c.conf", "milena.broker { \"milena.encryption.key\" = shop }"))) {
      Settings settings = Settings.read(file, Map.of());
      assertEquals(Map.of(ENCRYPTION_KEY, "shop"), settings.brokerSettings());
      assertEquals(List.of(), settings.warnings());
    }
  }

  @Test
  public void providersGiveKeysAndEnvNeedsNoSettings() throws IOException {
    Path values = file("values", "good=" + base64(1) + "\nbad=" + SECRET);
    Map<String, String> given =
        Map.of(
            "config.providers", "file",
            "config.providers.file.class",
                "org.apache.kafka.common.config.provider.FileConfigProvider");
    assertEquals(key(1), open(given, "a = ${file:" + values + ":good}").join());
    assertFails("did not return 32 bytes", open(given, "a = ${file:" + values + ":bad}"));
    assertFails("has no value", open(given, "a = ${file:" + values + ":none}"));
    assertFails("${env:PATH} did not return 32 bytes", open(given, "a = ${env:PATH}"));
    assertFails("${env:PATH} did not return 32 bytes", open(Map.of(), "a = ${env:PATH}"));
  }

  @Test
  public void aCommandGetsTheNameAndTheWrappedText() throws IOException {
    Path script =
        file("kms", "read text; [ \"$1 $2 $text\" = '-d a one two' ] && echo " + base64(1));
    Map<String, String> given = Map.of(UNWRAP, "exec:sh " + script + " -d");
    assertEquals(key(1), open(given, "a = wrapped one two").join());
    assertFails("exit code 1", open(given, "a = wrapped " + SECRET));
    assertFails("did not return", open(Map.of(UNWRAP, "exec:cat #"), "a = wrapped " + SECRET));
    assertFails("not found", open(Map.of(UNWRAP, "exec:" + script + "x"), "a = wrapped x"));
    assertFails(UNWRAP + " is not set", open(Map.of(), "a = wrapped " + SECRET));
  }

  @Test
  public void aCallThatHangsIsEnded() throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    Callable<String> silent =
        () -> {
          try {
            return new CommandKms("sleep 600 #").run("a", SECRET);
          } finally {
            ended.countDown();
          }
        };
    assertFails("no response within", KeySettings.redacted(KeySettings.guard(100), silent));
    assertTrue(ended.await(1, TimeUnit.MINUTES));
  }

  @Test
  public void aWrappedKeyIsTriedBeforeItIsKept() {
    KeySettings settings = settings(Map.of(UNWRAP, "exec:rev #"));
    KeyLine line =
        settings.wrap("a", TestKeys.secret(1), Optional.of("rev #"), Optional.empty()).join();
    assertEquals(key(1), settings.open(line).join());
    String other = "echo " + new StringBuilder(base64(2)).reverse() + " #";
    assertFails("another key", settings.rewrap(line, Optional.of(other), Optional.empty()));
    assertFails("no command that wraps", settings.rewrap(line, Optional.empty(), Optional.empty()));
  }

  @Test
  public void aClassUnwraps() {
    Map<String, String> given = Map.of(UNWRAP, Plugin.class.getName());
    assertEquals(key(7), open(given, "a = wrapped 7").join());
    assertFails("has thrown java.lang.NumberFormatException", open(given, "a = wrapped " + SECRET));
    assertFails("did not return 32 bytes", open(given, "b = wrapped 7"));
  }

  @Test
  public void vaultIsAskedWithTheTokenOfTheMoment() throws IOException {
    List<String> requested = Collections.synchronizedList(new ArrayList<>());
    HttpServer vault =
        HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    vault.createContext(
        "/v1/team/transit/decrypt/k",
        call -> {
          String token = call.getRequestHeaders().getFirst("X-Vault-Token");
          requested.add(token + " " + new String(call.getRequestBody().readAllBytes(), UTF_8));
          String good = "{\"data\": {\"plaintext\": \"" + base64(1) + "\"}}";
          call.sendResponseHeaders(token.equals(SECRET) ? 403 : 200, 0);
          call.getResponseBody().write((token.equals("good") ? good : SECRET).getBytes(UTF_8));
          call.close();
        });
    vault.start();
    String address = "vault:http://127.0.0.1:" + vault.getAddress().getPort() + "/team/transit/k";
    KeySettings settings =
        settings(Map.of(UNWRAP, address, TOKEN_FILE, file("token", "good\n").toString()));
    KeyLine line = KeyLine.parse("a = wrapped " + SECRET);
    try {
      assertEquals(key(1), settings.open(line).join());
      assertEquals(List.of("good {\"ciphertext\":\"" + SECRET + "\"}"), requested);
      file("token", SECRET);
      assertFails("status 403", settings.open(line));
      file("token", SECRET + "\n" + SECRET);
      assertFails("no token", settings.open(line));
      file("token", "other");
      assertFails("not JSON", settings.open(line));
    } finally {
      vault.stop(0);
    }
  }

  @Test
  public void aWrongKmsFailsTheStart() {
    for (String wrong :
        List.of(
            "exec: ",
            "vault:https://ann:" + SECRET + "@host/transit/k",
            "vault:https://host",
            "no.such.Class",
            "java.lang.Object",
            "kms " + SECRET)) {
      String line =
          Assert.assertThrows(StartFailure.class, () -> settings(Map.of(UNWRAP, wrong)))
              .getMessage();
      assertTrue(line, line.startsWith(UNWRAP) && !line.contains(SECRET));
    }
  }
}
