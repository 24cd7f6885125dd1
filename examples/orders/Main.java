import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.RunnableGraph;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import milena.streams.Brokers;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Producer;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Runs the shop and makes trouble in it. */
public final class Main {
  private static final int ORDERS = 300;
  private static final int CREDIT = 900;
  private static final int DEATHS = 15;
  private static final int CALLING_SERVICES = 3;
  private static final Duration PATIENCE = Duration.ofSeconds(180);

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    Shop shop = new Shop();
    List<Event.OrderRequested> orders = orders();
    int paid = (int) orders.stream().filter(o -> o.amount() <= CREDIT).count();
    Set<String> gaveUp = new ConcurrentSkipListSet<>();
    BooleanSupplier isDone = () -> shop.isDone(ORDERS, paid) && gaveUp.size() == CALLING_SERVICES;
    try (DisposableBroker broker =
        DisposableBroker.with()
            .topic("requests", 3)
            .topic("orders", 3)
            .topic("payments", 3)
            .topic(Pipelines.DEAD_LETTERS, 1)
            .start();
        // An ordinary client: TLS and SASL properties would go into this map.
        Brokers brokers = Brokers.connect(broker.bootstrapServers(), Map.of())) {
      ActorSystem<Void> system = system();
      Pipelines pipelines = new Pipelines(brokers);
      List<ActorRef<Service.Command>> services = services(system, pipelines, shop);
      watchDeadLetters(system, pipelines, gaveUp);
      Source.from(orders)
          .throttle(ORDERS / 3, Duration.ofSeconds(1))
          .map(order -> Pipelines.record("requests", order))
          .prepend(Source.single(new ProducerRecord<>("payments", "order-0", "not an event")))
          .runWith(Producer.plainSink(pipelines.producing()), system);
      for (int death = 0; death < DEATHS; death++) {
        TimeUnit.MILLISECONDS.sleep(200);
        services.get(death % services.size()).tell(new Service.Die());
      }
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      while (!isDone.getAsBoolean() && System.nanoTime() < deadline) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
      System.out.printf(
          "%d orders, %d of them paid; services died %d times.%n%s.%n", ORDERS, paid, DEATHS, shop);
      System.out.println("Dead letters: " + String.join(", ", gaveUp) + ".");
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
    System.exit(isDone.getAsBoolean() ? 0 : 1);
  }

  private static void watchDeadLetters(
      ActorSystem<?> system, Pipelines pipelines, Set<String> gaveUp) {
    Consumer.plainSource(
            pipelines.consuming(new StringDeserializer(), new StringDeserializer()),
            Subscriptions.assignment(new TopicPartition(Pipelines.DEAD_LETTERS, 0)))
        .runForeach(
            record -> {
              byte[] group = record.headers().lastHeader("__dlq.errors.group").value();
              gaveUp.add(
                  "'" + record.value() + "' from " + new String(group, StandardCharsets.UTF_8));
            },
            system);
  }

  private static List<Event.OrderRequested> orders() {
    Random random = new Random(7);
    return IntStream.range(0, ORDERS)
        .mapToObj(
            i ->
                new Event.OrderRequested(
                    "order-" + i, random.nextBoolean() ? "book" : "lamp", random.nextInt(1000)))
        .toList();
  }

  private static List<ActorRef<Service.Command>> services(
      ActorSystem<?> system, Pipelines pipelines, Shop shop) {
    return List.of(
        start(system, "order", name -> pipelines.transform(name, "requests", "orders", Main::create)),
        start(system, "payment", name -> pipelines.transform(name, "orders", "payments", Main::pay)),
        start(system, "inventory", name -> pipelines.call(name, "payments", e -> reserve(shop, e))),
        start(system, "notification", name -> pipelines.call(name, "payments", e -> tell(shop, e))),
        start(system, "shipping", name -> pipelines.call(name, "payments", e -> ship(shop, e))));
  }

  private static ActorRef<Service.Command> start(
      ActorSystem<?> system,
      String name,
      Function<String, RunnableGraph<DrainingControl<Done>>> pipeline) {
    return system.systemActorOf(Service.create(name, pipeline.apply(name)), name, Props.empty());
  }

  private static Event create(Event event) {
    Event.OrderRequested request = (Event.OrderRequested) event;
    return new Event.OrderCreated(request.order(), request.item(), request.amount());
  }

  private static Event pay(Event event) {
    Event.OrderCreated order = (Event.OrderCreated) event;
    return order.amount() <= CREDIT
        ? new Event.PaymentSuccessful(order.order(), order.item())
        : new Event.PaymentFailed(order.order(), "above the credit of " + CREDIT);
  }

  private static CompletionStage<Void> reserve(Shop shop, Event event) {
    return event instanceof Event.PaymentSuccessful paid
        ? shop.reserve(paid.order(), paid.item())
        : CompletableFuture.completedStage(null);
  }

  private static CompletionStage<Void> ship(Shop shop, Event event) {
    return event instanceof Event.PaymentSuccessful paid
        ? shop.ship(paid.order(), paid.item())
        : CompletableFuture.completedStage(null);
  }

  private static CompletionStage<Void> tell(Shop shop, Event event) {
    return shop.write(
        event.order(),
        event instanceof Event.PaymentFailed failed
            ? "Sorry: " + failed.reason()
            : "Thank you, your order is on its way");
  }

  private static ActorSystem<Void> system() {
    return ActorSystem.create(
        Behaviors.empty(),
        "shop",
        ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = ERROR")
            .withFallback(ConfigFactory.load()));
  }
}
