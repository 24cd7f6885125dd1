package milena.schemas.core.format;

import static milena.schemas.core.format.FormatChecks.hex;
import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class FramingTest extends JUnitSuite {
  private static final Header[] NONE = {};

  @Test
  public void aPrefixNamesTheId() {
    ByteBuffer data = ByteBuffer.wrap(Framing.withPrefix(258, new byte[] {7}));
    assertEquals(Optional.of(new Framing(258, null, hex("07"))), Framing.read(data, NONE, false));
    assertEquals(hex("00 00000102 07"), data);
    assertEquals(Optional.empty(), Framing.read(hex("00 000001"), NONE, false));
    assertEquals(Optional.empty(), Framing.read(hex("7b 00000001"), NONE, false));
  }

  @Test
  public void aHeaderWinsAndSuppliesTheMessageIndexes() {
    Header[] headers = {
      new RecordHeader(
          Framing.VALUE_HEADER, hex("01 0000000000000001 0000000000000002 0202").array())
    };
    ByteBuffer data = hex("00 00000009");
    assertEquals(
        Optional.of(new Framing(-1, new UUID(1, 2), hex("0202 00 00000009"))),
        Framing.read(data, headers, false));
    assertEquals(9, Framing.read(data, headers, true).orElseThrow().id());
  }
}
