/** This package handles the configuration APIs for topics, groups, brokers and loggers. */
package milena.kafka.api.admin.config;
