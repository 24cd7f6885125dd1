package milena.it.project;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import javax.xml.xpath.XPathFactory;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.testing.Extended;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import org.xml.sax.InputSource;

/** Runs deploy/central-bundle in a new clone, with a key of its own. */
@Category(Extended.Publishing.class)
public class CentralBundleIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder HOME = new TemporaryFolder();

  private static final Map<String, String> MODULES =
      Map.of("milena", "milena", "milena-streams", "milena.streams", "milena-test", "milena.test");
  private static final String URL = "https://git.example/milena";
  private static final String OWNER = "Ann & <Bob>";
  private static final String KEY = "release@milena.example";

  private static Path bundle;

  @BeforeClass
  public static void writeTheBundle() throws IOException {
    Installed.require("gpg", "--version");
    Path keys = HOME.newFolder("gpg").toPath();
    run("chmod", "700", keys.toString()).succeeded();
    run("gpg", "--batch", "--passphrase=", "--quick-generate-key", KEY).succeeded();
    run("git", "clone", "--quiet", TestBroker.PROJECT.toString(), "clone").succeeded();
    writeBundle(KEY, "bundle").succeeded();
    bundle = HOME.getRoot().toPath().resolve("bundle/io/milena");
  }

  @AfterClass
  public static void stopTheAgent() {
    run("gpgconf", "--kill", "gpg-agent");
  }

  @Test
  public void anUnknownKeyAndAUsedDirectoryAreRejected() {
    assertEquals(1, writeBundle("nobody@milena.example", "other").exitCode());
    assertFalse(Files.exists(HOME.getRoot().toPath().resolve("other")));
    assertEquals(2, writeBundle(KEY, "bundle").exitCode());
  }

  @Test
  public void everyFileIsSignedAndHasChecksums() throws Exception {
    List<Path> files = new ArrayList<>(List.of(file("milena-bom", ".pom")));
    for (String artifact : MODULES.keySet()) {
      for (String end :
          List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar", "-cyclonedx.json")) {
        files.add(file(artifact, end));
      }
    }
    for (Path file : files) {
      run("gpg", "--verify", file + ".asc", file.toString()).succeeded();
      byte[] bytes = Files.readAllBytes(file);
      assertEquals(digest("MD5", bytes), Files.readString(Path.of(file + ".md5")));
      assertEquals(digest("SHA-1", bytes), Files.readString(Path.of(file + ".sha1")));
    }
  }

  @Test
  public void everyPomHasTheRequiredMetadata() throws Exception {
    for (String artifact : List.of("milena", "milena-streams", "milena-test", "milena-bom")) {
      Path pom = file(artifact, ".pom");
      assertEquals(URL, element(pom, "url"));
      assertEquals("scm:git:" + URL, element(pom, "scm/connection"));
      assertEquals(OWNER, element(pom, "developers/developer/name"));
      for (String path : List.of("name", "description", "licenses/license/url")) {
        assertFalse(artifact + " has no " + path, element(pom, path).isEmpty());
      }
    }
  }

  @Test
  public void eachJarHasItsOwnModuleNameSourcesAndJavadoc() throws IOException {
    for (String artifact : MODULES.keySet()) {
      Path jar = file(artifact, ".jar");
      assertTrue(artifact, ModuleFinder.of(jar).find(MODULES.get(artifact)).isPresent());
      Set<String> classes = types(jar, ".class");
      assertEquals(classes, types(file(artifact, "-sources.jar"), ".java"));
      Set<String> pages = types(file(artifact, "-javadoc.jar"), ".html");
      assertTrue(artifact + " has " + pages, pages.size() > 10 && classes.containsAll(pages));
    }
  }

  @Test
  public void theKitsSbomListsExactlyTheLibrariesThatItBundles() throws Exception {
    Set<String> bundled = new TreeSet<>();
    try (ZipFile kit = new ZipFile(file("milena-test", ".jar").toFile());
        ZipInputStream zip =
            new ZipInputStream(
                kit.getInputStream(kit.getEntry("milena/testkit/process/bundle.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().matches("lib/.+")) {
          bundled.add(digest("SHA-1", zip.readAllBytes()));
        }
      }
    }
    JsonNode sbom = new ObjectMapper().readTree(file("milena-test", "-cyclonedx.json").toFile());
    assertEquals("milena-test", sbom.at("/metadata/component/name").asText());
    Set<String> listed = new TreeSet<>();
    sbom.get("components").findParents("alg").stream()
        .filter(hash -> hash.get("alg").asText().equals("SHA-1"))
        .forEach(hash -> listed.add(hash.get("content").asText()));
    assertEquals(bundled, listed);
  }

  private static StockTool writeBundle(String key, String directory) {
    return run(
        "clone/deploy/central-bundle", "--url", URL, "--owner", OWNER, "--key", key, directory);
  }

  private static StockTool run(String... words) {
    Path home = HOME.getRoot().toPath();
    List<String> command = new ArrayList<>(List.of("env", "GNUPGHOME=" + home.resolve("gpg")));
    command.addAll(List.of(words));
    return StockTool.run("", home, command);
  }

  private static Path file(String artifact, String end) throws IOException {
    try (Stream<Path> versions = Files.list(bundle.resolve(artifact))) {
      Path directory = versions.findFirst().orElseThrow();
      return directory.resolve(artifact + "-" + directory.getFileName() + end);
    }
  }

  /** Returns the top-level types for which the jar has a file with this extension. */
  private static Set<String> types(Path jar, String extension) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return new TreeSet<>(
          zip.stream()
              .map(ZipEntry::getName)
              .filter(name -> name.matches("milena/[\\w/]+\\" + extension))
              .map(name -> name.replace(extension, ""))
              .toList());
    }
  }

  private static String element(Path pom, String path) throws Exception {
    return XPathFactory.newDefaultInstance()
        .newXPath()
        .evaluate(
            "/*/" + path.replaceAll("\\w+", "*[name()='$0']"),
            new InputSource(pom.toUri().toString()));
  }

  private static String digest(String algorithm, byte[] bytes) throws NoSuchAlgorithmException {
    return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
  }
}
