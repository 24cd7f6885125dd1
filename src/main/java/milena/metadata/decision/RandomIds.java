package milena.metadata.decision;

import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;

/** Generates Kafka UUIDs from a given random generator. */
public final class RandomIds {
  private static final long VERSION_MASK = 0xFFFFFFFFFFFF0FFFL;
  private static final long VERSION_4 = 0x4000L;
  private static final long VARIANT_MASK = 0x3FFFFFFFFFFFFFFFL;
  private static final long VARIANT_IETF = 0x8000000000000000L;

  private RandomIds() {}

  /**
   * A version 4 UUID that is not reserved and whose text doesn't start with a dash, which command
   * lines would read as an option.
   */
  public static Uuid next(RandomGenerator random) {
    while (true) {
      Uuid id =
          new Uuid(
              (random.nextLong() & VERSION_MASK) | VERSION_4,
              (random.nextLong() & VARIANT_MASK) | VARIANT_IETF);
      if (!id.toString().startsWith("-")) {
        return id;
      }
    }
  }
}
