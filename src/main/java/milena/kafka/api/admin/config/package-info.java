/** The APIs that show and change the settings of topics, groups, brokers and loggers. */
package milena.kafka.api.admin.config;
