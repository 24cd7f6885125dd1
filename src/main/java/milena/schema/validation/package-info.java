/**
 * Decides whether the records of a produced batch match their schemas, given one image of the
 * registry. {@code milena.kafka.api.validation} applies the verdict.
 */
package milena.schema.validation;
