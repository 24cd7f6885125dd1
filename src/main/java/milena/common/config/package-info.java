/**
 * Defines, parses and validates all settings.
 *
 * <p>A {@link milena.common.config.Setting} describes one name: type, default, limits, whether it
 * can be changed at run time, and whether Milena supports it. {@link
 * milena.common.config.BrokerSettings} and {@link milena.common.config.TopicSettings} list them
 * all, with Kafka's names and defaults. {@link milena.common.config.ConfigLayers} combines the
 * sources: dynamic before static before default. It returns the effective value and its source.
 * {@code SettingsChecks} validates combinations of settings, {@code DynamicRules} changes at run
 * time. {@link milena.common.config.BrokerConfig} and {@link milena.common.config.LogConfig} are
 * the parsed, immutable results for other packages.
 */
package milena.common.config;
