package milena.it.protocol;

import static org.junit.Assert.assertTrue;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.common.KafkaLibrary;
import milena.common.config.BrokerSettings;
import milena.common.config.GroupDefaults;
import milena.common.config.Setting;
import milena.common.config.TopicSettings;
import milena.it.fixture.TestBroker;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.ServedFeatures;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Lists what the Kafka of the build has and Milena lacks. After {@code kafka.version} is raised,
 * its failure is the work to be done. It starts nothing, but reads the jars of Kafka's broker.
 */
public class NewerKafkaIT extends JUnitSuite {
  /** The last error of which somebody has checked whether Milena must send it. */
  private static final Errors LAST_KNOWN_ERROR = Errors.CONTROLLER_ID_NOT_REGISTERED;

  private final List<String> work = new ArrayList<>();

  @Test
  public void milenaHasAllThatKafkaHas() throws Exception {
    apis();
    errors();
    try (URLClassLoader kafka = kafkasBroker()) {
      settings(kafka, "server.config.AbstractKafkaConfig", "broker", BrokerSettings::find);
      settings(kafka, "storage.internals.log.LogConfig", "topic", TopicSettings::find);
      settings(kafka, "coordinator.group.GroupConfig", "group", GroupDefaults::find);
      levels(kafka);
    }
    assertTrue(
        "Kafka %s has what Milena lacks. See \"Follow a newer Kafka\" in docs/internals/changing.md.%n%s"
            .formatted(KafkaLibrary.VERSION, String.join("\n", work)),
        work.isEmpty());
  }

  private void apis() {
    for (ApiKeys api : ApiKeys.brokerApis()) {
      ApiSpec spec = ApiSpec.of(api);
      int newest = spec == null ? -1 : spec.maxVersion();
      int first = Math.max(api.oldestVersion(), newest + 1);
      for (int version = first; version <= api.latestVersion(false); version++) {
        work.add(
            "%s %s (%d) v%d: see common/message/%2$sRequest.json in the jar"
                .formatted(newest < 0 ? "new API" : "new version of", api.name, api.id, version));
      }
    }
  }

  private void errors() {
    for (Errors error : Errors.values()) {
      if (error.code() > LAST_KNOWN_ERROR.code()) {
        work.add("new error %s (%d): %s".formatted(error, error.code(), error.message()));
      }
    }
  }

  private void settings(
      ClassLoader kafka, String table, String whose, Function<String, Setting> ours)
      throws Exception {
    Class<?> type = kafka.loadClass("org.apache.kafka." + table);
    Object names =
        whose.equals("broker")
            ? call(type.getField("CONFIG_DEF").get(null), "names")
            : type.getMethod("configNames").invoke(null);
    for (Object name : new TreeSet<>((Collection<?>) names)) {
      if (ours.apply((String) name) == null) {
        work.add("new setting of a %s: %s".formatted(whose, name));
      }
    }
  }

  private void levels(ClassLoader kafka) throws Exception {
    String common = "org.apache.kafka.server.common.";
    Object metadata =
        kafka.loadClass(common + "MetadataVersion").getField("LATEST_PRODUCTION").get(null);
    Map<Object, Object> newest = new HashMap<>();
    newest.put("metadata.version", call(metadata, "featureLevel"));
    Object others = kafka.loadClass(common + "Feature").getField("PRODUCTION_FEATURES").get(null);
    for (Object feature : (List<?>) others) {
      newest.put(call(feature, "featureName"), call(feature, "latestProduction"));
    }
    for (ServedFeatures.Feature served : ServedFeatures.of(ClusterImage.EMPTY).features()) {
      newest.remove(served.name(), served.maxVersion());
    }
    newest.forEach((name, level) -> work.add("new level of %s: %s".formatted(name, level)));
  }

  private static Object call(Object target, String method) throws Exception {
    return target.getClass().getMethod(method).invoke(target);
  }

  private static URLClassLoader kafkasBroker() throws Exception {
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(TestBroker.KAFKA_JARS)) {
      for (Path jar : files.toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    return new URLClassLoader(jars.toArray(URL[]::new), NewerKafkaIT.class.getClassLoader());
  }
}
