/**
 * Decides whether the records of a produced batch match their schemas, given one image of the
 * registry. {@code milena.schemas.api} applies the verdict.
 */
package milena.schemas.core.validation;
