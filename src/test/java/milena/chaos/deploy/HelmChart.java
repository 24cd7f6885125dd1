package milena.chaos.deploy;

import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.chaos.process.NodeProcess;

/** The objects that {@code deploy/helm/milena} makes of some values, as release "test". */
record HelmChart(Map<String, JsonNode> objects) {
  static final Path DIRECTORY = NodeProcess.PROJECT.resolve("deploy/helm/milena");
  private static final YAMLMapper YAML = new YAMLMapper();

  /** Renders the chart with these lines of YAML as values. */
  static HelmChart render(String... values) {
    try {
      Path file = Files.createTempFile("values", ".yaml");
      try {
        Files.write(file, List.of(values));
        TemplateCommand template =
            new Helm(DIRECTORY)
                .template()
                .withName("test")
                .withNamespace("ns")
                .withKubeVersion("1.33.0")
                .withValuesFile(file);
        return of(template.call());
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void assertRejected(String reason, String... values) {
    String message = assertThrows(RuntimeException.class, () -> render(values)).getMessage();
    assertTrue(message, message.contains(reason));
  }

  private static HelmChart of(String manifests) throws IOException {
    Map<String, JsonNode> objects = new LinkedHashMap<>();
    for (JsonNode each : YAML.readerFor(JsonNode.class).<JsonNode>readValues(manifests).readAll()) {
      if (each.has("kind")) {
        objects.put(each.get("kind").asText() + " " + each.at("/metadata/name").asText(), each);
      }
    }
    return new HelmChart(objects);
  }

  JsonNode object(String kindAndName) {
    JsonNode object = objects.get(kindAndName);
    if (object == null) {
      throw new IllegalArgumentException(kindAndName + " is not among " + objects.keySet());
    }
    return object;
  }

  /** The value of an environment variable of the nodes' container. */
  String environment(String name) {
    for (JsonNode each :
        object("StatefulSet test-milena").at("/spec/template/spec/containers/0/env")) {
      if (each.get("name").asText().equals(name)) {
        return each.get("value").asText();
      }
    }
    throw new IllegalArgumentException("There is no variable " + name);
  }

  /** Writes the files that the nodes' pods find in /etc/milena. */
  void writeFiles(Path directory) throws IOException {
    Files.createDirectories(directory);
    for (Map.Entry<String, JsonNode> file :
        object("ConfigMap test-milena").get("data").properties()) {
      Files.writeString(directory.resolve(file.getKey()), file.getValue().asText());
    }
  }
}
