package milena.schemas.core.format;

import static milena.schemas.core.format.FormatChecks.assertContains;
import static milena.schemas.core.format.FormatChecks.assertRejects;
import static milena.schemas.core.format.FormatChecks.quoted;
import static milena.schemas.core.format.FormatChecks.roundTrip;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

public class JsonSchemaFormatTest extends JUnitSuite {
  private static final FormatChecks JSON = new FormatChecks(SchemaType.JSON);
  private static final String TEXT = "{'type':'string'}";
  private static final String CLOSED = ",'additionalProperties':false";
  private static final String DRAFT_4 = "'$schema':'http://json-schema.org/draft-04/schema#'";
  private static final String DRAFT_2020 =
      "'$schema':'https://json-schema.org/draft/2020-12/schema'";

  private static String object(String properties, String more) {
    return "{'type':'object','properties':{" + properties + "}" + more + "}";
  }

  private static ByteBuffer utf8(String json) {
    return StandardCharsets.UTF_8.encode(quoted(json));
  }

  @Test
  public void aKeywordOfALaterDraftGetsAWarning() {
    String tuple = "'prefixItems':[{'type':'integer'}]}";
    assertContains("prefixItems", JSON.parse("{" + tuple).warnings());
    String draft = "{'$schema':'https://json-schema.org/draft/2020-12/schema',";
    assertEquals(List.of(), JSON.parse(draft + tuple).warnings());
  }

  @Test
  public void theCanonicalTextKeepsOrderAndDigits() {
    ParsedSchema schema = JSON.parse("{ 'type': 'number', '$id': 'price.json', 'maximum': 10.50 }");
    assertEquals(
        quoted("{'type':'number','$id':'price.json','maximum':10.50}"), schema.canonicalText());
    assertEquals(
        quoted("{'$id':'price.json','maximum':10.50,'type':'number'}"), schema.normalizedText());
  }

  @Test
  public void aNewSchemaMustMatchItsDraft() {
    JSON.assertInvalid("{'type':'text'}", "#/type");
    JSON.assertInvalid("{" + DRAFT_2020 + ",'items':{'minLength':'x'}}", "#/items/minLength");
    JSON.assertInvalid("{'pattern':'[a'}", "malformed");
    JSON.assertInvalid("{} {}", "malformed JSON");
    JSON.assertInvalid("null", "Invalid schema");
    JSON.parse("{" + DRAFT_4 + ",'required':[]}");
    JSON.parse("{'$schema':'urn:unknown','id':'x','connect.index':1}").validate(utf8("1"));
  }

  @Test
  public void referencesResolveByNameIdAndAnchor() {
    ParsedSchema schema =
        JSON.parse(
            object(
                "'a':{'$ref':'cup.json#/definitions/m%20l'},'b':{'$ref':'#short'},'c':{'$ref':'#'}",
                ",'$id':'shop/order.json','definitions':{'s':{'$id':'#short','maxLength':1}}"),
            "cup.json",
            "{" + DRAFT_4 + ",'definitions':{'m l':{'maximum':5,'exclusiveMaximum':true}}}");
    schema.validate(utf8("{'a':4,'b':'x','c':{}}"));
    assertRejects(schema, utf8("{'c':{'a':5}}"), "field /c/a");
    assertRejects(schema, utf8("{'b':'xx'}"), "field /b");
    assertRejects(
        JSON.parse("{" + DRAFT_2020.replace("$schema", "$ref") + "}"), utf8("{'type':1}"), "/type");
  }

  @Test
  public void aReferrersNamesDoNotRedirectADocumentsOwnReferences() {
    ParsedSchema schema =
        JSON.parse(
            object("'c':{'$ref':'customer/c.json'},'id':{'$ref':'customer/types.json'}", ""),
            "types.json",
            TEXT,
            "customer/c.json",
            object("'id':{'$ref':'types.json'}", ""),
            "customer/types.json",
            "{'type':'integer'}");
    schema.validate(utf8("{'c':{'id':'x'},'id':1}"));
    assertRejects(schema, utf8("{'c':{'id':1}}"), "field /c/id");
  }

  @Test
  public void nothingIsFetched() throws IOException {
    Path file = Files.writeString(Files.createTempFile("schema", ".json"), "{}");
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
      String url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/a.json";
      for (String ref :
          List.of(url, file.toUri().toString(), "classpath:draft-07/schema", "#", "#/none")) {
        JSON.assertInvalid("{'$ref':'" + ref + "'}", ref);
      }
      JSON.parse("{'$schema':'" + url + "','$id':'" + url + "'}").validate(utf8("1"));
      assertNull(server.accept());
    } finally {
      Files.delete(file);
    }
  }

  @Test
  public void theWritersLimitsMustBeAtLeastAsTight() {
    JSON.onlyFirstReads("{'type':'number'}", "{'type':'integer'}", "integer");
    JSON.onlyFirstReads("{'enum':[1,2]}", "{'const':1.0}", "#/const");
    for (String limit :
        List.of("maximum", "exclusiveMaximum", "maxLength", "maxItems", "maxProperties")) {
      String lower = limit.replace("ax", "in");
      JSON.onlyFirstReads("{'" + limit + "':3}", "{'" + limit + "':2}", limit);
      JSON.onlyFirstReads("{'" + lower + "':2}", "{'" + lower + "':3}", lower);
      JSON.onlyFirstReads("true", "{'" + limit + "':2}", limit);
    }
    JSON.bothRead(
        "{" + DRAFT_4 + ",'maximum':2,'exclusiveMaximum':true}",
        "{'maximum':2,'exclusiveMaximum':2}");
    JSON.onlyFirstReads("{'multipleOf':0.1}", "{'multipleOf':0.3}", "multipleOf");
    JSON.onlyFirstReads("{'uniqueItems':false}", "{'uniqueItems':true}", "uniqueItems");
    JSON.onlyFirstReads("{'not':{'type':'integer'}}", "{'not':{'type':'number'}}", "#/not");
    JSON.neitherReads("{'pattern':'a'}", "{'pattern':'(?=b)'}", "pattern");
    JSON.onlyFirstReads(TEXT, "false", "none");
    JSON.bothRead(TEXT, "{'type':'string','format':'date','title':'Day'}");
  }

  @Test
  public void propertiesItemsAndDependenciesAreCompared() {
    String note = "'note':" + TEXT;
    JSON.onlyFirstReads(object(note, CLOSED), object("", CLOSED), "#/properties/note");
    JSON.onlyFirstReads(object("", ""), object("", CLOSED), "#/additionalProperties");
    JSON.onlyFirstReads(object(note, ""), object(note, ",'required':['note']"), "required");
    JSON.bothRead(object("", ""), object("'n':{'default':1}", ",'required':['n','undeclared']"));
    JSON.onlyFirstReads(
        object("", CLOSED + ",'patternProperties':{'^n':" + TEXT + "}"),
        object(note, CLOSED),
        "^n");
    JSON.onlyFirstReads("{'items':[" + TEXT + "]}", "{'items':" + TEXT + "}", "#/items");
    JSON.bothRead(
        "{'items':[{}],'additionalItems':false}",
        "{" + DRAFT_2020 + ",'prefixItems':[{}],'items':false}");
    JSON.onlyFirstReads(
        "{'dependencies':{'a':['b']}}",
        "{'dependentRequired':{'a':['b','c']}}",
        "dependentRequired/a");
    JSON.onlyFirstReads(
        "{'dependencies':{'a':{}}}",
        "{'dependencies':{'a':{'maxProperties':2}}}",
        "dependencies/a");
  }

  @Test
  public void optionalPropertiesComeAndGoOnlyIfLenient() {
    String note = "'note':" + TEXT;
    JSON.onlyFirstReads(object("", ""), object(note, ""), "LENIENT");
    BiFunction<String, String, Integer> lenientReasons =
        (reader, writer) -> JSON.parse(reader).whyCannotRead(JSON.parse(writer), true).size();
    assertEquals(0, (int) lenientReasons.apply(object(note, ""), object("", "")));
    assertEquals(0, (int) lenientReasons.apply(object("", CLOSED), object(note, CLOSED)));
    assertEquals(
        1, (int) lenientReasons.apply(object(note, ",'required':['note']"), object("", "")));
    assertEquals(
        1, (int) lenientReasons.apply(object(note, ""), object("'note':{'type':'null'}", "")));
  }

  @Test
  public void alternativesAndCyclesAreFollowed() {
    JSON.bothRead(
        "{'type':['string','null'],'maxLength':3}",
        "{'oneOf':[{'type':'null'},{'type':'string','maxLength':3}]}");
    JSON.onlyFirstReads("{'anyOf':[{'type':'null'}," + TEXT + "]}", TEXT, "null");
    JSON.onlyFirstReads(TEXT, "{'allOf':[{'maxLength':3}," + TEXT + "]}", "maxLength");
    String list =
        object("'next':{'oneOf':[{'type':'null'},{'$ref':'#'}]},'n':{'type':'integer'}", "");
    JSON.onlyFirstReads(list.replace("integer", "number"), list, "#/properties/n");
  }

  @Test
  @Category(Slow.class)
  public void deepAndExponentialSchemasAreLimited() {
    JSON.parse("{" + DRAFT_2020 + ",'not':" + "{'not':".repeat(99) + "{}" + "}".repeat(100));
    JSON.assertInvalid("{'not':".repeat(101) + "{}" + "}".repeat(101), "100 levels");
    String nested = "{'oneOf':[{'type':'null'},".repeat(40) + TEXT + "]}".repeat(40);
    JSON.neitherReads(nested, nested.replace("string", "number"), "cannot read");
    StringJoiner levels =
        new StringJoiner(",", "{'$ref':'#/$defs/0','$defs':{", ",'40':" + TEXT + "}}");
    for (int i = 0; i < 40; i++) {
      levels.add(
          "'%d':{'oneOf':[{'$ref':'#/$defs/%d'},{'$ref':'#/$defs/%<d'}]}".formatted(i, i + 1));
    }
    JSON.neitherReads(
        levels.toString(), levels.toString().replace("string", "number"), "cannot read");
    assertRejects(JSON.parse(levels.toString()), utf8("1"), "too many steps");
    assertRejects(JSON.parse("{'allOf':[{'$ref':'#'}]}"), utf8("1"), "too deeply");
  }

  @Test
  public void patternsBeyondRe2AreEnforcedWithinALimit() {
    ParsedSchema names =
        JSON.parse("{'patternProperties':{'^(?!_).+$':" + TEXT + "}" + CLOSED + "}");
    names.validate(utf8("{'a':'b'}"));
    assertRejects(names, utf8("{'_a':'b'}"), "_a");
    JSON.parse("{'not':{'pattern':'^(?=tmp)'}}").validate(utf8("'abc'"));
    ParsedSchema letters = JSON.parse("{'pattern':'^\\\\p{Letter}{1,2048}$'}");
    letters.validate(utf8("'Zürich'"));
    assertRejects(letters, utf8("'a\\n'"), "pattern");
    assertRejects(letters, utf8("'" + "a".repeat(2049) + "'"), "pattern");
    assertRejects(
        JSON.parse("{'pattern':'^(?=a)(.*a){25}$'}"),
        utf8("'" + "a".repeat(60) + "!'"),
        "too many steps");
    ParsedSchema huge = JSON.parse("{'pattern':'(?=a)" + "a".repeat(20_000) + "'}");
    assertContains("too large", huge.warnings());
    assertRejects(huge, utf8("'a'"), "too large");
    assertRejects(
        JSON.parse("{'pattern':'^(a+)+$'}"), utf8("'" + "a".repeat(100) + "!'"), "pattern");
  }

  @Test
  public void patternsMeanTheSameAsInEcmaScriptWithEitherEngine() {
    // The pattern, a text that it matches, and one that it doesn't.
    String[][] cases = {
      {"a.b", "a\u0085b", "a\rb"},
      {"a.b", "a-b", "a\u2028b"},
      {"(?s)a.b", "a\nb", "ab"},
      {"[.]", ".", "a"},
      {"[a&&b]", "&", "c"},
      {"[\\b]", "\b", "b"},
      {"\\v", "\u000b", "\n"},
      {"[^\\0]", "0", "\0"},
      {"\\p{Lower}", "\u00e9", "E"},
      {"\\u{1F600}", "\ud83d\ude00", "u"},
      {"[\\S]", "\u200b", "\u00a0"},
      {"[^\\S\\n]", "\u3000", "\n"},
      {"[a-\\d]", "-", "b"},
      {"[\\S-z]", "\u00e9", " "},
      {"\\ud83d\\ude00", "\ud83d\ude00", "\ud83d\ude01"},
      {"[\\ud83d\\ude00-\\ud83d\\ude4f]", "\ud83d\ude10", "a"},
      {"\\\\\\u0041", "\\A", "A"}
    };
    for (String[] each : cases) {
      for (String lookahead : List.of("", "(?!x)")) {
        ParsedSchema schema =
            JSON.parse("{'pattern':" + new TextNode("^" + lookahead + each[0] + "$") + "}");
        schema.validate(utf8(new TextNode(each[1]).toString()));
        assertRejects(schema, utf8(new TextNode(each[2]).toString()), "pattern");
      }
    }
  }

  @Test
  public void ordinaryPatternsTakeLinearTime() {
    String text = "'" + "hello ".repeat(20_000) + "'";
    for (String pattern :
        List.of(".*password.*", "(?i).*password.*", "[\\\\S ]*password[\\\\S ]*")) {
      JSON.parse("{'not':{'pattern':'" + pattern + "'}}").validate(utf8(text));
    }
  }

  @Test
  public void keywordsOfOtherDraftsAreNotIgnoredInAnUnknownDialect() {
    String closed = "','properties':{'a':" + TEXT + "},'unevaluatedProperties':false}";
    assertRejects(
        JSON.parse("{'$schema':'https://spec.openapis.org/oas/3.1/dialect/base" + closed),
        utf8("{'b':1}"),
        "unevaluated");
    assertRejects(
        JSON.parse("{'$schema':'https://example.com/own" + closed),
        utf8("{'a':'x'}"),
        "https://example.com/own");
    JSON.parse("{'$schema':'https://example.com/own','type':'object'}").validate(utf8("{}"));
  }

  @Test
  public void draft7IgnoresDynamicReferences() {
    JSON.parse("{'$dynamicRef':'#/definitions/a','definitions':{'a':" + TEXT + "}}")
        .validate(utf8("1"));
  }

  @Test
  public void validationNamesTheFieldButNotTheData() {
    ParsedSchema schema = JSON.parse(object("'size':{'enum':['S']}", ",'required':['size']"));
    assertEquals("{'size':'S','n':1.10}", roundTrip(schema, "{ 'size': 'S', 'n': 1.10 }"));
    assertRejects(schema, utf8("{}"), "'size'");
    assertRejects(
        JSON.parse("{'items':{'oneOf':[{'type':'null'}," + schema.canonicalText() + "]}}"),
        utf8("[null" + ",{}".repeat(500) + "]"),
        "field /1: required property 'size'");
    for (String bad :
        List.of(
            "{'size':'secret'}", "{'size':secret}", "{'size':'S'} secret", "", "[".repeat(9999))) {
      assertFalse(
          Assert.assertThrows(InvalidPayload.class, () -> schema.validate(utf8(bad)))
              .getMessage()
              .contains("secret"));
    }
  }

  @Test
  public void aRecursiveChoiceTakesLinearTime() {
    for (String draft : List.of(DRAFT_4, DRAFT_2020)) {
      StringJoiner choices = new StringJoiner(",", "{" + draft + ",'oneOf':[", "]}").add(TEXT);
      for (String op : List.of("and", "or", "not", "xor")) {
        choices.add(object("'args':{'items':{'$ref':'#'}},'op':{'enum':['" + op + "']}", ""));
      }
      ParsedSchema schema = JSON.parse(choices.toString());
      String value = "{'op':'or','args':[".repeat(40) + "'x'" + "]}".repeat(40);
      AtomicInteger steps = new AtomicInteger();
      schema.validate(utf8(value), steps::incrementAndGet);
      assertTrue(steps + " steps", steps.get() > 40 && steps.get() < 5000);
      assertRejects(schema, utf8(value.replace("'x'", "1")), "/args/0/args/0");
    }
  }

  @Test
  public void unevaluatedKeywordsCloseASchema() {
    String closed = "," + DRAFT_2020 + ",'unevaluatedProperties':false";
    String note = "'note':" + TEXT;
    JSON.onlyFirstReads(object(note, closed), object("", closed), "#/properties/note");
    String extended = "{'allOf':[%s]" + closed + "}";
    JSON.onlyFirstReads(
        extended.formatted(object("'a':{}," + note, "")),
        extended.formatted(object("'a':{}", "")),
        "note");
    String tuple = "{" + DRAFT_2020 + ",'prefixItems':[%s],'unevaluatedItems':false}";
    JSON.onlyFirstReads(tuple.formatted(TEXT + "," + TEXT), tuple.formatted(TEXT), "items/1");
  }

  @Test
  public void connectsDecimalsAndLenientClosingAreCompatible() {
    JSON.bothRead(
        "{'type':'string','connect.type':'bytes'}", "{'type':'number','connect.type':'bytes'}");
    assertEquals(
        List.of(), JSON.parse(object("", CLOSED)).whyCannotRead(JSON.parse(object("", "")), true));
  }

  @Test
  @Category(Slow.class)
  public void annotationsAreLimitedOnlyWithinOneValue() {
    String closed = "{" + DRAFT_2020 + ",'unevaluatedProperties':false,";
    ParsedSchema rows =
        JSON.parse(
            closed
                + "'allOf':[{'properties':{'a':{'items':{'$ref':'#'}}}},{'properties':{'b':true}}]}");
    String many = "{'a':[" + "{'b':1},".repeat(150_000);
    rows.validate(utf8(many + "{}],'b':1}"));
    assertRejects(rows, utf8(many + "{'a':[{'b':1}],'c':1}],'b':1}"), "/a/150000");
    StringJoiner levels =
        new StringJoiner(
            ",", closed + "'$ref':'#/$defs/0','$defs':{", ",'40':{'properties':{'a':true}}}}");
    for (int i = 0; i < 40; i++) {
      levels.add(
          "'%d':{'allOf':[{'$ref':'#/$defs/%d'},{'$ref':'#/$defs/%<d'}]}".formatted(i, i + 1));
    }
    assertRejects(JSON.parse(levels.toString()), utf8("{'a':1}"), "too much memory");
  }

  @Test
  public void valuesAreComparedExactly() {
    """
    {'type':'integer','minimum':0,'maximum':100} | 100 0 1e2 | 1e64 -1e64 18446744073709551617.0 101
    {'minimum':0} | 1e19 0 'a' | -1e-400
    {'exclusiveMinimum':1,'exclusiveMaximum':2} | 1.5 | 1 2.0
    {'$schema':'http://json-schema.org/draft-04/schema#','maximum':2,'exclusiveMaximum':true} | 1 | 2
    {'$schema':'http://json-schema.org/draft-04/schema#','const':1,'maximum':2} | 2 | 3
    {'pattern':'^[_-\\\\s]$'} | '-' '_' | 'a'
    {'items':{'$id':'urn:a','$schema':'https://json-schema.org/draft/2020-12/schema','unevaluatedProperties':false}} | [{}] | [{'y':1}]
    {'multipleOf':2} | 9007199254740992 | 9007199254740993
    {'multipleOf':0.01} | 19.99 | 0.001
    {'maxLength':4294967295,'maxItems':9007199254740991,'minProperties':4294967297} | 'a' [1] | {'a':1}
    {'uniqueItems':true} | [1,'1',[1],{'1':1},[[],1],[[1]]] | [1,1.0] [{'a':1,'b':0},{'b':0.0,'a':1}]
    {'const':{'a':1}} | {'a':1.0} | {'a':'1'} {'a':1,'b':1}
    {'enum':['1',[10],null]} | '1' [1e1] null | 1 'null'
    {'contentEncoding':'base64','type':'string'} | '!' | 1
    {'pattern':'^a\\\\sb$'} | 'a\\u00a0b' | 'axb'
    {'pattern':'^(?!x)a\\\\b'} | 'a\\u00e9' 'a' | 'ab'
    {'pattern':'^(?!x)a\\\\B'} | 'ab' | 'a\\u00e9' 'a'
    {'pattern':'^(?!x)[^[\\\\]]+[^]$'} | 'a\\n' | '[a'
    """
        .lines()
        .map(line -> line.split(" \\| "))
        .forEach(
            row -> {
              String latest =
                  row[0].contains("$schema")
                      ? row[0]
                      : "{" + DRAFT_2020 + "," + row[0].substring(1);
              for (ParsedSchema schema : List.of(JSON.parse(row[0]), JSON.parse(latest))) {
                Stream.of(row[1].split(" ")).forEach(valid -> schema.validate(utf8(valid)));
                Stream.of(row[2].split(" "))
                    .forEach(invalid -> assertRejects(schema, utf8(invalid), ""));
              }
            });
  }

  @Test
  public void anUnevaluatedKeywordKeepsRecursionLinear() {
    String choice =
        "{'properties':{'op':{'const':%d},'arg':{'$ref':'#'}},'unevaluatedProperties':false}";
    ParsedSchema schema =
        JSON.parse(
            "{"
                + DRAFT_2020
                + ",'oneOf':["
                + choice.formatted(1)
                + ","
                + choice.formatted(2)
                + "]}");
    schema.validate(utf8("{'op':1,'arg':".repeat(50) + "{'op':2}" + "}".repeat(50)));
    assertRejects(schema, utf8("{'op':1,'arg':{'op':2,'x':1}}"), "");
    String closedRef =
        "{'properties':{'op':{'const':%d},'arg':{'$ref':'#','unevaluatedProperties':false}}}";
    JSON.parse(
            "{"
                + DRAFT_2020
                + ",'oneOf':["
                + closedRef.formatted(1)
                + ","
                + closedRef.formatted(2)
                + "]}")
        .validate(utf8("{'op':1,'arg':".repeat(50) + "{'op':2}" + "}".repeat(50)));
  }

  @Test
  public void aDynamicReferenceIsResolvedOrReported() {
    String tree =
        "'tree':{'$id':'urn:tree','$dynamicAnchor':'node','properties':{'data':true,'children':{'items':{'$dynamicRef':'#node'}}}}";
    String strict =
        "'$id':'urn:strict','$dynamicAnchor':'node','$ref':'urn:tree','unevaluatedProperties':false";
    ParsedSchema atRoot = JSON.parse("{" + DRAFT_2020 + "," + strict + ",'$defs':{" + tree + "}}");
    atRoot.validate(utf8("{'children':[{'data':1}]}"));
    assertRejects(atRoot, utf8("{'children':[{'daat':1}]}"), "daat");
    ParsedSchema nested =
        JSON.parse(
            "{" + DRAFT_2020 + ",'$ref':'urn:strict','$defs':{'s':{" + strict + "}," + tree + "}}");
    assertRejects(nested, utf8("{'children':[{}]}"), "$dynamicRef");
    ParsedSchema meta = JSON.parse("{'$ref':'https://json-schema.org/draft/2020-12/schema'}");
    meta.validate(utf8("{'properties':{'a':{'type':'null'}}}"));
    assertRejects(meta, utf8("{'properties':{'a':{'type':1}}}"), "/properties/a/type");
    String extended =
        "{'$id':'urn:x','$dynamicAnchor':'meta','$ref':'https://json-schema.org/draft/2020-12/schema'}";
    assertRejects(
        JSON.parse("{" + DRAFT_2020 + ",'items':" + extended + "}"),
        utf8("[{'items':{}}]"),
        "$dynamicRef");
  }

  @Test
  public void nestedTargetsAreCompiledOnce() {
    StringJoiner refs = new StringJoiner(",", "{'allOf':[", "],'items':");
    for (int level = 1; level <= 90; level++) {
      refs.add("{'$ref':'#" + "/items".repeat(level) + "'}");
    }
    String innermost = "{'examples':[" + "{},".repeat(300_000) + "{}]}";
    JSON.parse(refs + "{'items':".repeat(90) + innermost + "}".repeat(91)).validate(utf8("{}"));
  }
}
