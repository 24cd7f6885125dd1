package milena.it.differential;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A permitted difference from Kafka.
 *
 * @param sentence the words in docs/reference/compatibility.md that describe the difference
 */
record Allowance(String sentence, Scope scope, Predicate<Mismatch> covers) {
  enum Scope {
    /** One value may differ. The rest of the response is still compared. */
    VALUE,
    /** The response may differ. If the request changes state, the comparison ends there. */
    OUTCOME,
    /** The states may differ even after equal responses, so the comparison ends. */
    SIDE_EFFECT;

    /** Allows the mismatches whose {@link Mismatch#kind} matches a regular expression. */
    Allowance of(String sentence, String kinds) {
      Predicate<String> matches = Pattern.compile(kinds).asMatchPredicate();
      return new Allowance(sentence, this, mismatch -> matches.test(mismatch.kind()));
    }
  }

  Allowance when(Predicate<Mismatch> condition) {
    return new Allowance(sentence, scope, covers.and(condition));
  }

  Allowance whenRequest(Predicate<Operation> condition) {
    return when(mismatch -> condition.test(mismatch.operation()));
  }

  Allowance whenRequestHas(String field, Object... anyOf) {
    return whenRequest(request -> request.values(field).anyMatch(List.of(anyOf)::contains));
  }

  /** Restricts the allowance to items whose key starts with this text. */
  Allowance forKey(String key) {
    return when(mismatch -> mismatch.path().contains("[" + key));
  }

  /** Both arguments are regular expressions. */
  Allowance withValues(String kafka, String milena) {
    return when(mismatch -> mismatch.kafka().matches(kafka) && mismatch.milena().matches(milena));
  }

  /** Requires a value for another field of the same item in Kafka's response. */
  Allowance beside(String field, String value) {
    return when(mismatch -> mismatch.fromKafka().get(mismatch.sibling(field)).equals(value));
  }

  Allowance after(ApiKeys... anyOf) {
    return when(mismatch -> mismatch.follows(earlier -> List.of(anyOf).contains(earlier.api())));
  }
}
