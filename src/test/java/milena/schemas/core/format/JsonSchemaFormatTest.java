package milena.schemas.core.format;

import static milena.schemas.core.format.FormatChecks.assertContains;
import static milena.schemas.core.format.FormatChecks.assertRejects;
import static milena.schemas.core.format.FormatChecks.quoted;
import static milena.schemas.core.format.FormatChecks.roundTrip;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import org.junit.Assert;
import org.junit.Test;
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
  public void unsupportedPatternsAreNotEnforced() {
    for (String pattern : List.of("^(?=b)", "((b{1000}){1000}){1000}")) {
      ParsedSchema schema = JSON.parse("{'pattern':'" + pattern + "'}");
      assertContains(pattern, schema.warnings());
      schema.validate(utf8("'a'"));
    }
    assertRejects(
        JSON.parse("{'pattern':'^(a+)+$'}"), utf8("'" + "a".repeat(100) + "!'"), "pattern");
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
}
