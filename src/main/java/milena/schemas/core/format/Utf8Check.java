package milena.schemas.core.format;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Validates the strings in a payload. */
public final class Utf8Check {

  private static final long HIGH_BITS = 0x8080808080808080L;

  private Utf8Check() {}

  /** Moves the position past a string, or throws {@link InvalidPayload} if it is not UTF-8. */
  public static void skipString(ByteBuffer in, int lengthBytes) {
    int at = in.position();
    int end = at + lengthBytes;
    in.position(end);
    // Most strings are ASCII, which needs no decoder.
    while (at + Long.BYTES <= end && (in.getLong(at) & HIGH_BITS) == 0) {
      at += Long.BYTES;
    }
    // One read that overlaps the checked bytes is faster than a loop over the last few.
    if (lengthBytes >= Long.BYTES
        && end - at < Long.BYTES
        && (in.getLong(end - Long.BYTES) & HIGH_BITS) == 0) {
      return;
    }
    while (at < end && in.get(at) >= 0) {
      at++;
    }
    if (at < end) {
      try {
        StandardCharsets.UTF_8.newDecoder().decode(in.slice(at, end - at));
      } catch (CharacterCodingException e) {
        throw new InvalidPayload("the string is not valid UTF-8");
      }
    }
  }
}
