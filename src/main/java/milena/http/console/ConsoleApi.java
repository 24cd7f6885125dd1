package milena.http.console;

import static org.apache.kafka.common.config.ConfigResource.Type.BROKER;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import milena.health.Findings;
import milena.health.HealthCheck;
import milena.metadata.PartitionImage;
import milena.retention.CleanupChange;
import milena.retention.DataLossPreview;
import milena.retention.LinkedTopicSurvey;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Implements the console's JSON API. Calls block on brokers, so they run on the console's own
 * threads.
 */
final class ConsoleApi {
  static final String START = "start";

  /** Numbers keep all their digits, and nothing in a body is dropped. */
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private final int self;
  private final ClusterAccess everything;
  private final boolean mayWrite;
  private final Map<String, ConsolePage> pages = new HashMap<>();
  private final Map<String, ConsolePage.Action> actions = new HashMap<>();
  private final LongSupplier clockMs;
  private final DiskUse disks;
  private final Traffic traffic;
  private final TopicList topics;
  private final RecordSearch records;
  private final Semaphore healthChecks = new Semaphore(2);

  /**
   * @param self this broker's id
   * @param everything the cluster without limits
   * @param mayWrite whether anything may be changed
   */
  ConsoleApi(
      int self,
      ClusterAccess everything,
      boolean mayWrite,
      Map<String, ConsolePage> featurePages,
      Executor executor,
      LongSupplier clockMs,
      LongSupplier nanos) {
    this.self = self;
    this.everything = everything;
    this.mayWrite = mayWrite;
    this.clockMs = clockMs;
    this.disks = new DiskUse(everything, executor, nanos);
    this.traffic = new Traffic(everything, nanos);
    this.topics = new TopicList(disks);
    this.records = new RecordSearch(nanos);
    addPages();
    addActions();
    pages.putAll(featurePages);
    featurePages.forEach(
        (route, page) -> {
          if (page instanceof ConsolePage.Action action) {
            actions.put(route, action);
          }
        });
  }

  boolean mayWrite() {
    return mayWrite;
  }

  /** The paths after {@code /api/}. */
  Stream<String> routes() {
    return Stream.concat(pages.keySet().stream(), actions.keySet().stream()).distinct();
  }

  /**
   * @param route the path after {@code /api/}
   */
  Object read(ClusterAccess cluster, String route, Query query) {
    ConsolePage page = pages.get(route);
    if (page == null) {
      throw new HttpFailure(404, "The console has no " + route + ".");
    }
    return page.read(cluster, self, query);
  }

  private void addPages() {
    page("cluster", (cluster, query) -> ClusterSummary.of(cluster));
    page("health", (cluster, query) -> health(cluster));
    page(START, (cluster, query) -> StartPage.of(cluster, traffic, disks, clockMs.getAsLong()));
    page("topics", topics::list);
    page("topic", (cluster, query) -> TopicPage.of(cluster, name(query), query));
    page("topic/producers", (cluster, query) -> ProducerList.of(cluster, name(query)));
    page("topic/records", (cluster, query) -> records.search(cluster, name(query), query));
    page(
        "topic/settings",
        (cluster, query) ->
            SettingsPage.of(cluster, self, TOPIC, TopicList.find(cluster, name(query)).name()));
    page("groups", GroupList::list);
    page(
        "group",
        (cluster, query) -> GroupPage.of(cluster, name(query), query, clockMs.getAsLong()));
    page("brokers", (cluster, query) -> BrokerList.of(cluster));
    page(
        "broker/settings",
        (cluster, query) -> SettingsPage.of(cluster, broker(cluster, query), BROKER, name(query)));
    page("access", (cluster, query) -> AccessPage.of(cluster, self));
  }

  private void page(String route, BiFunction<ClusterAccess, Query, Object> page) {
    pages.put(route, (cluster, broker, query) -> page.apply(cluster, query));
  }

  private static String name(Query query) {
    return query.text("name", "");
  }

  /** A check waits for dead brokers, and must not take the threads of other pages. */
  private Map<String, Object> health(ClusterAccess cluster) {
    if (!healthChecks.tryAcquire()) {
      throw new HttpFailure(503, "Other health checks are running. Retry shortly.");
    }
    try {
      Findings findings = HealthCheck.run(new ConsoleLink(cluster, self));
      return Map.of("healthy", findings.isHealthy(), "findings", findings.rows(true));
    } catch (KafkaException e) {
      throw new HttpFailure(503, "The health check has failed: " + e.getMessage());
    } finally {
      healthChecks.release();
    }
  }

  Object write(ClusterAccess cluster, String route, Query query, byte[] body) {
    if (!mayWrite) {
      throw new HttpFailure(
          403, "This console is read-only. Set milena.http.write=true to allow changes.");
    }
    ConsolePage.Action action = actions.get(route);
    if (action == null) {
      throw new HttpFailure(404, "The console can't change " + route + ".");
    }
    json(body); // rejects what is no JSON object, also for a feature's action
    return action.write(cluster, query, body);
  }

  private void addActions() {
    actions.put("topics", (cluster, query, body) -> TopicActions.create(cluster, self, json(body)));
    actions.put(
        "topic/records",
        (cluster, query, body) ->
            RecordActions.send(cluster, name(query), json(body), clockMs.getAsLong()));
    actions.put(
        "topic/delete",
        (cluster, query, body) -> new TopicRemoval(cluster, self, name(query)).delete(json(body)));
    actions.put(
        "topic/empty",
        (cluster, query, body) -> new TopicRemoval(cluster, self, name(query)).empty(json(body)));
    actions.put(
        "topic/settings",
        (cluster, query, body) -> configure(cluster, self, TOPIC, query, json(body)));
    actions.put(
        "broker/settings",
        (cluster, query, body) ->
            configure(cluster, broker(cluster, query), BROKER, query, json(body)));
    actions.put(
        "group/plan", (cluster, query, body) -> GroupReset.plan(cluster, name(query), json(body)));
    actions.put(
        "group/reset",
        (cluster, query, body) -> GroupReset.execute(cluster, name(query), json(body)));
  }

  private Object configure(
      ClusterAccess cluster, int broker, ConfigResource.Type type, Query query, JsonNode body) {
    CleanupChange change = TopicActions.change(type, name(query), body);
    if (!query.flag("confirm")) {
      var preview =
          new DataLossPreview(
              new LinkedTopicSurvey(new ConsoleLink(everything, self)), clockMs.getAsLong());
      TopicActions.requireNoLoss(cluster, preview, change);
    }
    return TopicActions.configure(cluster, broker, change);
  }

  private static int broker(ClusterAccess cluster, Query query) {
    int id = (int) query.number("name", PartitionImage.NO_LEADER, 0, Integer.MAX_VALUE);
    if (!BrokerQueries.live(cluster.image()).contains(id)) {
      throw new HttpFailure(503, "Broker " + id + " is down.");
    }
    return id;
  }

  /** Reads a whole number, also in the forms "7" and 7.0 that scripts send. */
  static OptionalLong wholeNumber(JsonNode field) {
    try {
      return OptionalLong.of(Long.parseLong(field.asText().strip().replaceFirst("\\.0*$", "")));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  static ObjectNode json(byte[] body) {
    try {
      if (MAPPER.readTree(body) instanceof ObjectNode object) {
        return object;
      }
    } catch (IOException | NumberFormatException e) {
      // handled below
    }
    throw HttpFailure.invalid("The body must be a JSON object.");
  }

  static String json(Object response) {
    try {
      return MAPPER.writeValueAsString(response);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
