package milena.http.console;

import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Lists the settings of a topic or broker, with the overrides first. */
record SettingsPage(List<Row> settings) {
  private static final short VERSION = 4;

  /**
   * @param value null if it is unset or secret
   * @param source where the value comes from: topic, broker, cluster, file or default
   * @param isOwn whether it is set on this very resource, and can be removed there
   */
  record Row(
      String name,
      String value,
      String source,
      boolean isOwn,
      boolean isSecret,
      boolean isReadOnly,
      String about) {}

  /**
   * @param broker the one to ask; a broker knows only its own settings
   */
  static SettingsPage of(ClusterAccess cluster, int broker, ConfigResource.Type type, String name) {
    DescribeConfigsResponseData response =
        BrokerQueries.one(
            cluster.call(
                broker,
                new DescribeConfigsRequestData()
                    .setResources(
                        List.of(
                            new DescribeConfigsResource()
                                .setResourceType(type.id())
                                .setResourceName(name)
                                .setConfigurationKeys(null)))
                    .setIncludeSynonyms(false)
                    .setIncludeDocumentation(true),
                VERSION));
    DescribeConfigsResult result = response.results().get(0);
    HttpFailure.check(result.errorCode(), result.errorMessage());
    return new SettingsPage(
        result.configs().stream()
            .map(SettingsPage::row)
            .sorted(
                Comparator.comparing((Row row) -> row.source().equals("default"))
                    .thenComparing(Row::name))
            .toList());
  }

  private static Row row(DescribeConfigsResourceResult setting) {
    ConfigSource source = ConfigSource.forId(setting.configSource());
    return new Row(
        setting.name(),
        setting.value(),
        switch (source) {
          case TOPIC_CONFIG -> "topic";
          case DYNAMIC_BROKER_CONFIG -> "broker";
          case DYNAMIC_DEFAULT_BROKER_CONFIG -> "cluster";
          case STATIC_BROKER_CONFIG -> "file";
          default -> "default";
        },
        source == ConfigSource.TOPIC_CONFIG || source == ConfigSource.DYNAMIC_BROKER_CONFIG,
        setting.isSensitive(),
        setting.readOnly(),
        setting.documentation());
  }
}
