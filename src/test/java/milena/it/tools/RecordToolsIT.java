package milena.it.tools;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The filters, limits and notices of {@code consume} and {@code produce}. */
@Category(Slow.class)
public class RecordToolsIT extends JUnitSuite {
  private static DisposableBroker broker;

  @BeforeClass
  public static void start() {
    DisposableBroker.Plan plan = DisposableBroker.with().schemas();
    List.of("nulls", "typed", "small", "piped", "skewed", "opaque", "paid", "replayed", "counts")
        .forEach(name -> plan.topic(name, 1));
    plan.topic("orders", 1, Map.of("retention.ms", "-1"));
    broker = plan.topic("large", 1, Map.of("max.message.bytes", "10000000")).start();
    String orders =
        """
        {"timestamp":1767225601000,"key":"a","value":{"n":0,"to":{"city":"Oslo"}}}
        {"timestamp":1767225602000,"key":"b","value":{"n":1,"to":{"city":"Oslo"}}}
        {"timestamp":1767225603000,"key":"a","value":{"n":2,"to":{"city":"Rome"}}}""";
    run(orders, "produce orders --format json").succeeded();
  }

  @AfterClass
  public static void stop() {
    broker.close();
  }

  @Test
  public void consumeFiltersAndStops() {
    assertEquals(List.of("0", "2"), offsets("orders --key a"));
    assertEquals(List.of("2"), offsets("orders --where to.city=Rome -n 1"));
    assertEquals(List.of("0"), offsets("orders --where to.city=Oslo --key a"));
    assertEquals(List.of("1"), offsets("orders --from 1 --until 2"));
    assertEquals(List.of("0"), offsets("orders --until 2026-01-01T00:00:02Z"));
    assertEquals(List.of("0", "1", "2"), offsets("orders --from-beginning --follow --until 3"));
    assertEquals(List.of("0", "1", "2"), offsets("orders --from-beginning --follow --until 0s"));
    assertErrors(0, "Starting orders-0 at 3", run("", "consume orders --from 1767225602000"));
    assertErrors(0, "--until omits nothing", run("", "consume orders --until 1767225602000"));
    for (String wrong :
        List.of("--until -1", "--where city", "--key a -g g", "--from 1 --from-beginning")) {
      assertEquals(wrong, 2, run("", "consume orders " + wrong).exitCode());
    }
  }

  @Test
  public void timesSelectAWindowAlsoIfTimestampsAreOutOfOrder() {
    long nowMs = System.currentTimeMillis();
    String lines =
        Stream.of(117, 1, 100, 130, 83)
            .map(age -> "{\"value\":\"v\",\"timestamp\":%d}\n".formatted(nowMs - age * 60_000L))
            .collect(Collectors.joining());
    run(lines, "produce skewed --format json").succeeded();
    assertEquals(List.of("0", "2", "4"), offsets("skewed --from 2h --until 1h"));
    assertEquals(List.of("0", "2", "3", "4"), offsets("skewed --from 0 --follow --until 1h"));
    assertEquals(List.of("0", "1", "2", "3", "4"), offsets("skewed --from 2h"));
  }

  @Test
  public void anEmptyWindowIsRejected() {
    assertErrors(2, "--from", run("", "consume orders --follow --until 1h"));
    assertErrors(2, "before --until", run("", "consume orders --from 1h --until 2h"));
    assertErrors(2, "before --until", run("", "consume orders --from 2 --until 1"));
  }

  @Test
  public void filtersReportRecordsThatTheyCannotDecode() {
    String lines =
        """
        {"key":"a","value":{"n":1}}
        {"key":"a","value":"no JSON"}
        {"key":"a","value_base64":"AAAAA+cC"}
        {"key":"a","value_base64":"Ag==","headers":[{"name":"__value_schema_id","value_base64":"AAAAA+c="}]}
        {"key_base64":"AAAAA+cC","value":{"n":2}}
        {"key_base64":"AAAAAAAAABE=","value":"the key is a Long"}""";
    run(lines, "produce opaque --format json").succeeded();
    StockTool fields = run("", "consume opaque --where n=1 --format %o");
    assertErrors(1, "can't be decoded: 2.", fields);
    assertEquals("0", fields.output().strip());
    assertErrors(1, "can't be decoded: 1.", run("", "consume opaque --key a"));
    assertEquals(6, offsets("opaque").size());
  }

  @Test
  public void numbersAreWrittenFoundAndPrinted() {
    String longs = " --key-format long --value-format long";
    run("17:20001331\n1767225601000:-1", "produce counts --key-separator :" + longs).succeeded();
    assertErrors(1, "'x' does not have the format long", run("", "produce counts x" + longs));

    assertEquals(
        List.of("17=20001331", "1767225601000=-1"),
        run("", "consume counts --format %k=%v" + longs).lines());
    assertEquals(List.of("1"), offsets("counts --contains -1" + longs));
    StockTool guessed = run("", "consume counts --key 17 --format %o");
    assertErrors(0, "add --key-format long", guessed);
    assertEquals(List.of("0"), guessed.lines());
    assertErrors(1, "printed as bytes: 2", run("", "consume counts --value-format int"));
    assertErrors(2, "format long", run("", "consume counts --key a" + longs));
    String decoded = run("", "consume counts --format json --decode" + longs).lines().get(0);
    assertErrors(0, "decoded keys", run(decoded, "produce as-text --format json"));
    assertErrors(
        1,
        "from 0 to 0 of counts, but the record has 3",
        run("{\"partition\":3,\"value\":\"v\"}", "produce counts --format json --keep-partitions"));
  }

  @Test
  public void anOpenTransactionThatEndsTheReadIsReported() throws Exception {
    run("", "produce paid first").succeeded();
    Map<String, Object> config = broker.clientProperties();
    config.put("transactional.id", "payments");
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("paid", "open")).get();
      for (String options :
          List.of("--committed --until 100", "--isolation-level read_committed -g payees")) {
        assertErrors(0, "open transaction: paid-0 at offset 1", run("", "consume paid " + options));
      }
      for (String options : List.of("--committed --until 1", "--committed -n 1", "--from 0")) {
        assertEquals(options, "", run("", "consume paid " + options).errors());
      }
      producer.abortTransaction();
    }
  }

  @Test
  public void aReplayCommitsNoAbortedOrOpenRecord() {
    for (String state : List.of("aborted", "open")) {
      String lines = "{'value':'good'}\n{'transaction':'%s','value':'bad'}".formatted(state);
      StockTool replay = run(lines.replace('\'', '"'), "produce replayed --format json");
      assertErrors(1, "Line 2 of standard input: The record is marked '" + state, replay);
    }
    assertErrors(1, "needs a key or a value", run("{}", "produce replayed --format json"));
    assertEquals(List.of("good", "good"), run("", "consume replayed").lines());
  }

  @Test
  public void filtersSeeDecodedRecordsInEveryFormat() {
    register("typed-key", "\"string\"");
    register("typed-value", "{'type':'record','name':'R','fields':[{'name':'n','type':'int'}]}");
    run("a:{\"n\":1}\nb:{\"n\":2}", "produce typed --encode --key-separator :").succeeded();
    run("", "produce typed --encode --tombstone a").succeeded();
    assertEquals(List.of("0", "2"), offsets("typed --key a"));
    assertEquals(1, run("", "consume typed --where n=2 --format json").lines().size());
    assertEquals(List.of("1"), offsets("typed --where n=2 --raw"));
    String stringKey = run("", "consume typed --format json --decode").lines().get(0);
    assertErrors(0, "decoded keys", run(stringKey, "produce untyped --format json"));
  }

  @Test
  public void nullsAreWrittenAndShownAlsoWithKafkasOptions() {
    run("", "produce nulls --tombstone a -H h=1 -H h=2").succeeded();
    run("b:-\n-:\n", "produce nulls --key-separator : --null-marker -").succeeded();
    run("c\t-\n", "produce --topic nulls --property parse.key=true --property null.marker=-")
        .succeeded();
    assertEquals(
        List.of("a\tnull", "b\tnull", "null\t", "c\tnull"),
        run("", "consume --topic nulls --from-beginning --property print.key=true").lines());
    run("", "consume nulls --max-messages 1 --format full").printed("  a  <null>  h=1,h=2");
    assertErrors(2, "no other input", run("", "produce nulls value --tombstone a"));
    assertErrors(2, "not print.all", run("", "consume nulls --property print.all=true"));
  }

  @Test
  public void theTopicLimitsARecordAndErrorsNameTheLine() {
    String lines = "first\n" + "x".repeat(2_000_000) + "\nlast\n";
    run(lines, "produce large").succeeded();
    assertErrors(1, "Line 2 of standard input: The record of", run(lines, "produce small"));
    assertEquals(List.of("first"), run("", "consume small").lines());
    assertErrors(
        1,
        "Line 2 of standard input: It is longer",
        run("\n" + "x".repeat(40 << 20), "produce large"));
    StockTool nested = run("[".repeat(200_000), "produce large --format json");
    assertErrors(1, "Line 1", nested);
    assertTrue(nested.errors().length() < 2000);
  }

  @Test
  public void aCreatedTopicIsAnnounced() {
    assertErrors(0, "Topic ordrs didn't exist, and was created", run("", "produce ordrs x"));
    assertFalse(run("", "produce ordrs x").errors().contains("created"));
  }

  @Test
  public void aFullDiskIsAFailureButAClosedPipeIsNot() {
    Prerequisite.require("/dev/full", Files.exists(Path.of("/dev/full")));
    run("line\n".repeat(50_000), "produce piped").succeeded();
    assertErrors(1, "The output is incomplete", shell("> /dev/full"));
    assertEquals(List.of("line"), shell("| head -1").lines());
  }

  private static StockTool shell(String redirection) {
    String script =
        "set -o pipefail; \"$0\" consume piped -b " + broker.bootstrapServers() + " " + redirection;
    return StockTool.run(
        "", List.of("bash", "-c", script, TestBroker.PROJECT.resolve("bin/milena").toString()));
  }

  private static void register(String subject, String schema) {
    ToolProcess.milena(
            schema.replace('\'', '"'),
            "schemas",
            "register",
            subject,
            "-",
            "--registry",
            broker.schemaRegistryUrl())
        .succeeded();
  }

  private static List<String> offsets(String arguments) {
    return run("", "consume " + arguments + " --format %o").lines();
  }

  private static void assertErrors(int exitCode, String text, StockTool run) {
    assertEquals(run.errors(), exitCode, run.exitCode());
    assertTrue(run.errors(), run.errors().contains(text));
  }

  private static StockTool run(String input, String command) {
    return ToolProcess.milena(input, (command + " -b " + broker.bootstrapServers()).split(" "));
  }
}
