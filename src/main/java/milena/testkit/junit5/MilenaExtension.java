package milena.testkit.junit5;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedFieldValues;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.testkit.Contents;
import milena.testkit.DisposableBroker;
import milena.testkit.Faults;
import milena.testkit.MilenaCluster;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Implements {@link MilenaTest}. Use it directly if a setting is computed, or if a framework needs
 * the address early:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MilenaExtension BROKER = new MilenaExtension().topic("orders", 3);
 * }</pre>
 *
 * In a static field, the class shares one broker; in an instance field, each method has its own.
 * Spring keeps a context for later test classes, so those that inherit the field share its broker,
 * unless they have {@code @DirtiesContext}.
 */
public final class MilenaExtension
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
  private static final String SPRING =
      "org.springframework.test.context.junit.jupiter.SpringExtension";
  private static final String DIRTIES_CONTEXT =
      "org.springframework.test.annotation.DirtiesContext";

  static final int ADMIN_TIMEOUT_SECONDS = 10;

  private final Namespace namespace = Namespace.create(this);
  private final DisposableBroker.Plan plan = DisposableBroker.with();
  private final Set<String> topics = new HashSet<>();
  private volatile InjectableBroker latest;

  /** Starts so many nodes instead of one; see {@link DisposableBroker.Plan#nodes}. */
  public MilenaExtension nodes(int count) {
    plan.nodes(count);
    return this;
  }

  /** Sets the port for clients; see {@link DisposableBroker.Plan#port}. */
  public MilenaExtension port(int port) {
    plan.port(port);
    return this;
  }

  /** Makes clients use TLS; see {@link DisposableBroker.Plan#tls}. */
  public MilenaExtension tls() {
    plan.tls();
    return this;
  }

  /** Makes clients authenticate; see {@link DisposableBroker.Plan#sasl}. */
  public MilenaExtension sasl(String user, String password) {
    plan.sasl(user, password);
    return this;
  }

  /** Serves the schema registry; see {@link DisposableBroker.Plan#schemas}. */
  public MilenaExtension schemas() {
    plan.schemas();
    return this;
  }

  /** Limits the time of a start; see {@link DisposableBroker.Plan#startTimeout}. */
  public MilenaExtension startTimeout(Duration timeout) {
    plan.startTimeout(timeout);
    return this;
  }

  /** Sets a broker setting, by Kafka's name. */
  public MilenaExtension config(String name, String value) {
    plan.config(name, value);
    return this;
  }

  /** Creates the topic before the test. */
  public MilenaExtension topic(String name, int partitions) {
    return topic(name, partitions, Map.of());
  }

  /** Creates the topic with these settings before the test. */
  public MilenaExtension topic(String name, int partitions, Map<String, String> configs) {
    plan.topic(name, partitions, configs);
    topics.add(name);
    return this;
  }

  /** The address for Kafka clients, once the broker has started. */
  public String bootstrapServers() {
    return running().bootstrapServers();
  }

  /** The value for {@code schema.registry.url}; see {@link MilenaCluster#schemaRegistryUrl}. */
  public String schemaRegistryUrl() {
    return running().schemaRegistryUrl();
  }

  /** A new map with the properties for Kafka clients: the address, TLS and SASL. */
  public Map<String, Object> clientProperties() {
    return running().clientProperties();
  }

  /** The brokers for streams inside the JVM; see {@link MilenaCluster#brokers}. */
  public Brokers brokers() {
    return running().brokers();
  }

  /** The first node, while a test runs. */
  public MilenaNode node() {
    return running().node();
  }

  /** All nodes, to kill, restart, pause or cut them off. */
  public MilenaCluster cluster() {
    return running().cluster();
  }

  /** Makes the broker fail on purpose. */
  public Faults faults() {
    return running().faults();
  }

  /** The broker's records, groups and transactions, for assertions. */
  public Contents contents() {
    return running().contents();
  }

  /** Removes what a test has left; see {@link DisposableBroker#reset}. */
  public void reset() {
    running().reset();
  }

  private DisposableBroker running() {
    if (latest == null) {
      throw new IllegalStateException("The broker runs only during tests.");
    }
    return latest.broker();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    // Spring may yet replace the context that it has, so this is no time to ask for one.
    if (!hasSpring(context) || annotated(context).isEmpty()) {
      latest = broker(context).orElse(null);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    latest = broker(context).orElseThrow();
    latest.publish();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    if (!InjectableBroker.offers(
        parameter.getParameter().getType(), context.getRequiredTestClass())) {
      return false;
    }
    // JUnit lets only one extension offer a parameter.
    return isField(context)
        ? nearestAnnotated(context).isEmpty()
        : annotated(context).isEmpty()
            || !hasSpring(context)
            || !SpringBrokers.isAutowired(parameter, context);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    latest =
        broker(context)
            .orElseThrow(
                () ->
                    new ExtensionConfigurationException(
                        "Each method has its own broker, and no method is running. Make the broker"
                            + " a parameter of the test method or of a @BeforeEach method."));
    return latest.part(parameter.getParameter().getType());
  }

  /** The broker of this class or method, started by the first call. */
  private Optional<InjectableBroker> broker(ExtensionContext context) {
    ExtensionContext at = annotated(context).orElse(null);
    if (at == null) {
      // A store sees what its parents keep, so methods and nested classes find their class's
      // broker.
      boolean outlivesClass = context.getTestMethod().isEmpty() && isInheritedWithContext(context);
      ExtensionContext owner = outlivesClass ? context.getRoot() : context;
      return Optional.of(kept(owner, "field", () -> startPlan(context.getRequiredTestClass())));
    }
    return hasSpring(context)
        ? SpringBrokers.of(context).or(() -> requested(at, context))
        : requested(at, context);
  }

  private InjectableBroker startPlan(Class<?> tests) {
    InjectableBroker offered = new InjectableBroker(plan.start());
    if (InjectableBroker.hasEmbedded(tests)) {
      offered.addEmbedded(topics, 1, ADMIN_TIMEOUT_SECONDS);
    }
    return offered;
  }

  private Optional<InjectableBroker> requested(ExtensionContext at, ExtensionContext context) {
    MilenaTest requested =
        AnnotationSupport.findAnnotation(at.getElement(), MilenaTest.class).orElseThrow();
    boolean isPerMethod = requested.per() == MilenaTest.Per.METHOD;
    if (isPerMethod && context.getTestMethod().isEmpty()) {
      return Optional.empty();
    }
    ExtensionContext owner = isPerMethod ? context : at;
    Supplier<InjectableBroker> start =
        () ->
            new AnnotatedBroker(requested, UnaryOperator.identity())
                .start(at.getRequiredTestClass(), false);
    return Optional.of(kept(owner, owner.getUniqueId(), start));
  }

  /** JUnit closes the broker when its owner ends. */
  private InjectableBroker kept(
      ExtensionContext owner, String key, Supplier<InjectableBroker> start) {
    return owner
        .getStore(namespace)
        .getOrComputeIfAbsent(key, none -> new Running(start.get()), Running.class)
        .broker();
  }

  /** The class whose annotation this extension follows. One in a field follows its own plan. */
  private Optional<ExtensionContext> annotated(ExtensionContext context) {
    return nearestAnnotated(context).filter(any -> !isField(context));
  }

  private static Optional<ExtensionContext> nearestAnnotated(ExtensionContext context) {
    return outwards(context)
        .filter(at -> AnnotationSupport.isAnnotated(at.getElement(), MilenaTest.class))
        .findFirst();
  }

  private boolean isField(ExtensionContext context) {
    Stream<Object> ofClasses =
        outwards(context)
            .flatMap(at -> at.getTestClass().stream())
            .flatMap(type -> findAnnotatedFieldValues(type, RegisterExtension.class).stream());
    Stream<Object> ofInstances =
        context.getTestInstances().stream()
            .flatMap(instances -> instances.getAllInstances().stream())
            .flatMap(test -> findAnnotatedFieldValues(test, RegisterExtension.class).stream());
    return Stream.concat(ofClasses, ofInstances).anyMatch(field -> field == this);
  }

  /** Spring may be missing, so names are compared. */
  private static boolean hasSpring(ExtensionContext context) {
    return outwards(context)
        .flatMap(
            at ->
                AnnotationSupport.findRepeatableAnnotations(at.getElement(), ExtendWith.class)
                    .stream())
        .flatMap(with -> Arrays.stream(with.value()))
        .anyMatch(extension -> extension.getName().equals(SPRING));
  }

  /** Whether other classes may get this field and Spring's context, too. */
  private boolean isInheritedWithContext(ExtensionContext context) {
    Class<?> tests = context.getRequiredTestClass();
    return hasSpring(context)
        && findAnnotatedFieldValues(tests.getSuperclass(), RegisterExtension.class).contains(this)
        && Arrays.stream(tests.getAnnotations())
            .noneMatch(each -> each.annotationType().getName().equals(DIRTIES_CONTEXT));
  }

  private static Stream<ExtensionContext> outwards(ExtensionContext context) {
    return Stream.iterate(context, Objects::nonNull, at -> at.getParent().orElse(null));
  }

  @SuppressWarnings("deprecation") // the successor needs JUnit 5.13
  private record Running(InjectableBroker broker)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      broker.close();
    }
  }
}
