package milena.schemas.core.format;

import static milena.schemas.core.format.FormatChecks.assertContains;
import static milena.schemas.core.format.FormatChecks.assertRejects;
import static milena.schemas.core.format.FormatChecks.hex;
import static milena.schemas.core.format.FormatChecks.quoted;
import static milena.schemas.core.format.FormatChecks.roundTrip;
import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import milena.schemas.core.Formats;
import org.apache.avro.Schema;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class AvroFormatTest extends JUnitSuite {
  private static final FormatChecks AVRO = new FormatChecks(SchemaType.AVRO);
  private static final String SIZE = "{'type':'enum','name':'Size','symbols':['S','L']}";
  private static final String PRICE =
      "{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}";

  private static String record(String name, String... namesAndTypes) {
    StringJoiner fields = new StringJoiner(",");
    for (int i = 0; i < namesAndTypes.length; i += 2) {
      fields.add("{'name':'" + namesAndTypes[i] + "','type':" + namesAndTypes[i + 1] + "}");
    }
    return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
  }

  @Test
  public void theCanonicalTextNamesReferencedTypes() {
    assertEquals("\"string\"", AVRO.parse("{ 'type': 'string' }").canonicalText());
    String order = record("Order", "cup", "'Cup'");
    assertEquals(
        quoted(order),
        AVRO.parse(order, "Size", SIZE, "Cup", record("Cup", "size", "'Size'")).canonicalText());
    assertEquals(
        quoted("['null','Size']"), AVRO.parse("['null', 'Size']", "Size", SIZE).canonicalText());
    AVRO.assertInvalid(order, "Cup");
    AVRO.assertInvalid("'Cup'", "Cup");
  }

  @Test
  public void aRootTypeKeepsItsDefinitionIfAReferenceHasItToo() {
    assertEquals(quoted(SIZE), AVRO.parse(SIZE, "Size", SIZE).canonicalText());
  }

  @Test
  public void aChainOfAThousandReferencesIsParsed() {
    List<String> references = new ArrayList<>(List.of("R0", record("R0")));
    for (int i = 1; i < 1000; i++) {
      references.addAll(List.of("R" + i, record("R" + i, "next", "'R" + (i - 1) + "'")));
    }
    assertEquals(
        "\"R999\"", AVRO.parse("'R999'", references.toArray(String[]::new)).canonicalText());
  }

  @Test
  public void typesCanReferToThemselvesAndToLaterOnes() {
    String list = record("Node", "next", "['null','Node']", "size", "'Size'", "other", SIZE);
    ParsedSchema schema = AVRO.parse(record("Root", "list", "'Node'"), "Node", list);
    String json = "{'list':{'next':{'next':null,'size':'S','other':'S'},'size':'L','other':'S'}}";
    assertEquals(json, roundTrip(schema, json));
    assertEquals(
        quoted(record("Node", "next", "['null','Node']", "size", SIZE, "other", "'Size'")),
        AVRO.parse(list).canonicalText());
  }

  @Test
  public void theCanonicalTextIsTheLibrarys() {
    String text =
        quoted(
            record(
                    "a.Order",
                    "price",
                    PRICE + ",'doc':'d','aliases':['p'],'x':1",
                    "cup",
                    record("b.Cup", "order", "['null','a.Order']"),
                    "tags",
                    "{'type':'array','items':" + SIZE + ",'y':2}")
                .replaceFirst("\\{", "{'aliases':['Sale'],'z':3,"));
    assertEquals(new Schema.Parser().parse(text).toString(), AVRO.parse(text).canonicalText());
  }

  @Test
  public void normalizationSortsOnlyCustomProperties() {
    ParsedSchema schema =
        AVRO.parse(record("Order", "n", "{'type':'int','z':1,'a':2},'y':1,'default':3,'b':2"));
    assertEquals(
        quoted(record("Order", "n", "{'type':'int','a':2,'z':1},'default':3,'b':2,'y':1")),
        schema.normalizedText());
  }

  @Test
  public void namesAreCheckedOnlyInNewSchemas() {
    String text = quoted(record("my-order", "unit-price", record("in-ner", "a-b", "'int'")));
    AVRO.assertInvalid(text, "my-order");
    assertEquals(
        text, Formats.parseStored(new SchemaSource(SchemaType.AVRO, text)).canonicalText());
  }

  @Test
  public void wrongDefaultsAndChangedScalesAreWarnings() {
    assertContains("Order.n", AVRO.parse(record("Order", "n", "'int','default':'one'")).warnings());
    ParsedSchema cents =
        AVRO.parse(record("Order", "price", "['null'," + PRICE + "],'default':null"));
    assertEquals(List.of(), cents.warnings());
    assertEquals(List.of(), cents.warningsSince(cents));
    assertContains(
        "from 2 to 3",
        AVRO.parse(record("Order", "price", PRICE.replace('2', '3'))).warningsSince(cents));
  }

  @Test
  public void incompatibilitiesNameTheField() {
    AVRO.bothRead(record("Order"), record("Order", "n", "'int','default':1"));
    AVRO.onlyFirstReads(
        record("Order"), record("Order", "count", "'int'"), "/count: the writer lacks");
    String nested = record("Order", "cup", record("Cup", "ml", "'int'"));
    AVRO.onlyFirstReads(nested.replace("int", "long"), nested, "/cup/ml");
    AVRO.onlyFirstReads(SIZE.replace("'L'", "'L','XL'"), SIZE, "[XL]");
    AVRO.onlyFirstReads("['null','int']", "'int'", "null");
    AVRO.neitherReads(record("Order"), record("Sale"), "alias");
    assertContains(
        "JSON",
        AVRO.parse("'int'").whyCannotRead(new FormatChecks(SchemaType.JSON).parse("{}"), false));
  }

  @Test
  public void aFieldCannotChangeBetweenAValueAndACollection() {
    for (String many : List.of("{'type':'array','items':'int'}", "{'type':'map','values':'int'}")) {
      AVRO.neitherReads(record("Order", "n", many), record("Order", "n", "'int'"), "/n");
    }
  }

  @Test
  public void incompatibilitiesInsideAnOptionalRecordNameTheField() {
    String before = record("Order", "cup", "['null'," + record("Cup", "ml", "'int'") + "]");
    AVRO.onlyFirstReads(before.replace("int", "long"), before, "/cup/ml");
  }

  @Test
  public void nestingAndComparisonsAreLimited() {
    String array = "{'type':'array','items':";
    AVRO.parse(array.repeat(100) + "'int'" + "}".repeat(100));
    AVRO.assertInvalid(array.repeat(101) + "'int'" + "}".repeat(101), "100 levels");
    AVRO.assertInvalid(array.repeat(20_000), "100 levels");
    String doubling = record("R0", "leaf", "'int'");
    for (int i = 1; i <= 40; i++) {
      doubling = record("R" + i, "a", doubling, "b", "'R" + (i - 1) + "'");
    }
    String tree = doubling;
    AVRO.bothRead(tree, tree);
    assertContains("/a/a/a", AVRO.reasons(tree, tree.replace("int", "string")));
  }

  @Test
  public void validationAcceptsExactlyOneValue() {
    ParsedSchema schema =
        AVRO.parse(
            record(
                "Order",
                "item",
                "'string'",
                "size",
                SIZE,
                "gaps",
                "{'type':'array','items':'null'}"));
    schema.validate(hex("04c3a9 02 0400"));
    schema.validate(hex("00 00 030000"));
    assertRejects(schema, hex("0674"), "/item: the data is truncated");
    assertRejects(schema, hex("02ff 00 00"), "/item: the string is not valid UTF-8");
    assertRejects(schema, hex("00 04 00"), "/size");
    assertRejects(schema, hex("00 00 00 00"), "extra bytes");
    assertRejects(schema, hex("00 00 80a8d6b907 00"), "/gaps: too many");
    assertRejects(AVRO.parse(record("Loop", "next", "'Loop'")), hex(""), "too deeply");
  }

  @Test
  public void everyByteOfAStringIsChecked() {
    ParsedSchema schema = AVRO.parse("'string'");
    for (int length = 1; length <= 25; length++) {
      for (int at = 1; at <= length; at++) {
        ByteBuffer payload = ByteBuffer.allocate(1 + length).put(0, (byte) (2 * length));
        assertRejects(schema, payload.put(at, (byte) 0xff), "UTF-8");
      }
    }
  }

  @Test
  public void aSchemaOfOnlyBytesHasNoLength() {
    ParsedSchema schema = AVRO.parse("'bytes'");
    assertEquals("\"dGVh\"", schema.toJson(hex("746561")));
    assertEquals("'dGVh'", roundTrip(schema, "'dGVh'"));
    assertEquals("1.50", roundTrip(AVRO.parse(PRICE), "1.5"));
  }

  @Test
  public void plainJsonSurvivesARoundTrip() {
    ParsedSchema schema =
        AVRO.parse(
            record(
                "Order",
                "price",
                PRICE,
                "at",
                "{'type':'long','logicalType':'timestamp-micros'}",
                "raw",
                "'bytes','default':'a'",
                "any",
                "{'type':'map','values':['null','int','double'," + SIZE + "]}"));
    String json =
        "{'price':-12.50,'at':'2026-01-02T03:04:05.000006Z','raw':'AP8=','any':{'a':null,'b':1,'c':1.5,'d':'L'}}";
    assertEquals(json, roundTrip(schema, json));
    assertEquals(
        "{'price':3.00,'at':'1970-01-01T00:00:00Z','raw':'YQ==','any':{}}",
        roundTrip(schema, "{'price':'3','at':0,'any':{}}"));
    Map.of(
            "{'price':1.234}",
            "/price: expected a decimal",
            "{'price':1}",
            "/at",
            "{'prize':1}",
            "/prize",
            "{'price':1e999999999}",
            "exponent")
        .forEach(
            (bad, reason) ->
                assertContains(
                    reason,
                    Assert.assertThrows(InvalidPayload.class, () -> roundTrip(schema, bad))));
  }

  @Test
  public void aUnionOfManyRecordsCanEvolve() {
    StringJoiner union = new StringJoiner(",", "[", "]");
    for (int i = 0; i < 700; i++) {
      union.add(
          "{'type':'record','name':'R%d','fields':[{'name':'a','type':'int'},{'name':'b','type':'int'}]}"
              .formatted(i));
    }
    AVRO.onlyFirstReads(union.toString().replace("int", "long"), union.toString(), "/a");
  }

  @Test
  public void inputMayHaveTheFormsOfOtherTools() {
    assertEquals("'x'", roundTrip(AVRO.parse("['null','string']"), "{'string':'x'}"));
    assertEquals("2", roundTrip(AVRO.parse("'long'"), "2.0"));
    assertEquals("2.0", roundTrip(AVRO.parse("['long','double']"), "2.0"));
    ParsedSchema time = AVRO.parse("{'type':'long','logicalType':'timestamp-millis'}");
    for (String text :
        List.of("2026-01-02 03:04:05Z", "2026-01-02T04:04:05+0100", "2026-01-02 04:04:05.000+01")) {
      assertEquals("'2026-01-02T03:04:05Z'", roundTrip(time, "'" + text + "'"));
    }
    assertContains(
        "1970-01-01T00:00:00Z",
        Assert.assertThrows(InvalidPayload.class, () -> time.fromJson("true")));
    Assert.assertThrows(InvalidPayload.class, () -> AVRO.parse("'long'").fromJson("2.5"));
    Assert.assertThrows(
        InvalidPayload.class, () -> roundTrip(AVRO.parse("['null','bytes']"), "{'bytes':'abcd'}"));
  }
}
