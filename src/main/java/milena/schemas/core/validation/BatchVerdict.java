package milena.schemas.core.validation;

import java.util.List;
import milena.record.BatchValidator.InvalidRecord;

/**
 * The result of validating a batch.
 *
 * @param firstInvalid up to 100 of the invalid records
 * @param mayBeOutdated whether a newer image of the registry might accept some of them
 */
public record BatchVerdict(
    int invalidCount, List<InvalidRecord> firstInvalid, boolean mayBeOutdated) {

  public static final BatchVerdict VALID = new BatchVerdict(0, List.of(), false);
}
