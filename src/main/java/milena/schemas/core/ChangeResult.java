package milena.schemas.core;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The result of a successful {@link SchemaChange}.
 *
 * @param response the body of the REST response
 * @param isWritten false if nothing changed, as for a repeated registration
 */
public record ChangeResult(JsonNode response, boolean isWritten) {}
