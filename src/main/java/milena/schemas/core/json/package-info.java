/**
 * JSON Schema, drafts 4 to 2020-12. {@code JsonLinker} resolves every {@code $ref} among the given
 * texts, so nothing is ever fetched. {@code JsonCompatibility} compares linked schemas, and {@code
 * JsonValidator} checks data against them with networknt's library.
 */
package milena.schemas.core.json;
