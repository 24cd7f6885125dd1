package milena.streams.parity;

import java.util.Map;
import java.util.Optional;

/**
 * The result of one run of a scenario.
 *
 * @param observed the values that must be equal for both libraries
 * @param failure why the run failed, for example because a value was not the expected one
 */
public record Outcome(Map<String, Object> observed, Optional<Throwable> failure) {}
