/**
 * This package previews which stored records a change of settings would delete.
 *
 * <p>{@code CleanupChange} works out a topic's retention, compaction and tiering after the change.
 * {@code DataLossPreview} describes the loss, with numbers from a {@code TopicSurvey}. The command
 * line implements that survey with Kafka's admin client, and the console with a node's own links.
 */
package milena.retention;
