/** The APIs that list, create, grow and delete topics, and elect their leaders. */
package milena.kafka.api.admin.topic;
