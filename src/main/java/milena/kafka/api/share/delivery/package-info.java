/** The APIs with which share groups read records and acknowledge them (KIP-932). */
package milena.kafka.api.share.delivery;
