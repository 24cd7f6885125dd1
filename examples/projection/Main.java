import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.projection.Projection;
import akka.projection.ProjectionBehavior;
import akka.projection.ProjectionId;
import akka.projection.jdbc.javadsl.JdbcHandler;
import akka.projection.jdbc.javadsl.JdbcProjection;
import akka.stream.javadsl.Source;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.javadsl.Producer;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Projects a topic into a table exactly once, although the handler fails repeatedly. */
public final class Main {
  private static final int PARTITIONS = 3;
  private static final int SALES = 300;
  private static final Set<Integer> FAILED = ConcurrentHashMap.newKeySet();

  private Main() {}

  private static final class InsertSale
      extends JdbcHandler<ConsumerRecord<String, Integer>, Session> {
    @Override
    public void process(Session session, ConsumerRecord<String, Integer> sale) throws SQLException {
      try (var insert = session.connection().prepareStatement("INSERT INTO sales VALUES (?, ?)")) {
        insert.setString(1, sale.key());
        insert.setInt(2, sale.value());
        insert.execute();
      }
      if (sale.value() % 50 == 1 && FAILED.add(sale.value())) {
        throw new SQLException("A deliberate failure after the insert");
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (DisposableBroker broker = DisposableBroker.with().topic("sales", PARTITIONS).start();
        Brokers brokers = Brokers.connect(broker.bootstrapServers());
        Session session = Session.open();
        Statement sql = session.connection().createStatement()) {
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "reports");
      try {
        // The table has no unique key, so a repeated record would add a row.
        sql.execute("CREATE TABLE sales (item VARCHAR, receipt INT)");
        JdbcProjection.createTablesIfNotExists(Session::open, system).toCompletableFuture().join();
        for (int i = 0; i < PARTITIONS; i++) {
          var projection = ProjectionBehavior.create(projection(i, brokers, system));
          system.systemActorOf(projection, "sales-" + i, Props.empty());
        }
        sell(brokers, system);
        report(sql);
      } finally {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
      }
    }
  }

  private static Projection<ConsumerRecord<String, Integer>> projection(
      int partition, Brokers brokers, ActorSystem<?> system) {
    var consuming =
        ConsumerSettings.create(brokers, new StringDeserializer(), new IntegerDeserializer());
    return JdbcProjection.exactlyOnce(
        ProjectionId.of("sales", "partition-" + partition),
        new PartitionSourceProvider<>(consuming, new TopicPartition("sales", partition)),
        Session::open,
        InsertSale::new,
        system);
  }

  private static void sell(Brokers brokers, ActorSystem<?> system) {
    var producing =
        ProducerSettings.create(brokers, new StringSerializer(), new IntegerSerializer());
    Source.range(1, SALES)
        .map(receipt -> new ProducerRecord<>("sales", "item-" + receipt % 17, receipt))
        .runWith(Producer.plainSink(producing), system)
        .toCompletableFuture()
        .join();
  }

  private static void report(Statement sql) throws SQLException, InterruptedException {
    Instant deadline = Instant.now().plusSeconds(180);
    while (count(sql, "DISTINCT receipt") < SALES && Instant.now().isBefore(deadline)) {
      Thread.sleep(100);
    }
    System.out.printf(
        "%d rows for %d sales, after %d failures.%n",
        count(sql, "*"), count(sql, "DISTINCT receipt"), FAILED.size());
  }

  private static int count(Statement sql, String what) throws SQLException {
    try (ResultSet result = sql.executeQuery("SELECT COUNT(" + what + ") FROM sales")) {
      result.next();
      return result.getInt(1);
    }
  }
}
