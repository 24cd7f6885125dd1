package milena.schemas.core.format;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.schemas.core.Formats;

/** Assertions for one schema format. Texts use single quotes in place of double quotes. */
record FormatChecks(SchemaType type) {

  static String quoted(String text) {
    return text.replace('\'', '"');
  }

  static void assertContains(String part, Object actual) {
    assertTrue(actual + " lacks " + part, actual.toString().contains(part));
  }

  static ByteBuffer hex(String digits) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
  }

  static void assertRejects(ParsedSchema schema, ByteBuffer payload, String reason) {
    assertContains(reason, assertThrows(InvalidPayload.class, () -> schema.validate(payload)));
  }

  static String roundTrip(ParsedSchema schema, String json) {
    return schema.toJson(ByteBuffer.wrap(schema.fromJson(quoted(json)))).replace('"', '\'');
  }

  ParsedSchema parse(String text, String... namesAndTexts) {
    Map<String, String> references = new LinkedHashMap<>();
    for (int i = 0; i < namesAndTexts.length; i += 2) {
      references.put(namesAndTexts[i], quoted(namesAndTexts[i + 1]));
    }
    return Formats.parseNew(new SchemaSource(type, quoted(text), references, Map.of()));
  }

  void assertInvalid(String text, String reason) {
    assertContains(reason, assertThrows(InvalidSchema.class, () -> parse(text)));
  }

  List<String> reasons(String reader, String writer) {
    return parse(reader).whyCannotRead(parse(writer), false);
  }

  void bothRead(String one, String other) {
    assertEquals(List.of(), reasons(one, other));
    assertEquals(List.of(), reasons(other, one));
  }

  void onlyFirstReads(String first, String second, String reason) {
    assertEquals(List.of(), reasons(first, second));
    assertEquals(List.of(), reasons(second, second));
    assertContains(reason, reasons(second, first));
  }

  void neitherReads(String one, String other, String reason) {
    assertContains(reason, reasons(one, other));
    assertContains(reason, reasons(other, one));
  }
}
