package milena.schemas.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * An accepted change: the records to append as one batch, and the response once they are committed.
 *
 * @param addedBytes how much the image grows
 */
public record SchemaDecision(List<SchemaRecord> records, JsonNode response, long addedBytes) {

  /** For a change that needs no space. */
  SchemaDecision(List<SchemaRecord> records, JsonNode response) {
    this(records, response, 0);
  }
}
