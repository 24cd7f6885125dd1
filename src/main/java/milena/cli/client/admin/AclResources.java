package milena.cli.client.admin;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Option;

/** Holds the options that select the resources of ACLs. */
final class AclResources {
  @Option(
      names = {"-t", "--topic"},
      paramLabel = "NAME",
      description = "A topic; '*' for all topics, 'a*' for the prefix a. Repeatable.")
  private List<String> topics = List.of();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "NAME",
      description = "A consumer group, '*' or a prefix. Repeatable.")
  private List<String> groups = List.of();

  @Option(
      names = "--transactional-id",
      paramLabel = "ID",
      description = "A transactional id, '*' or a prefix. Repeatable.")
  private List<String> transactionalIds = List.of();

  @Option(names = "--cluster", description = "The cluster itself.")
  private boolean cluster;

  List<ResourcePattern> patterns() {
    List<ResourcePattern> patterns = new ArrayList<>();
    topics.forEach(name -> patterns.add(pattern(ResourceType.TOPIC, name)));
    groups.forEach(name -> patterns.add(pattern(ResourceType.GROUP, name)));
    transactionalIds.forEach(id -> patterns.add(pattern(ResourceType.TRANSACTIONAL_ID, id)));
    if (cluster) {
      patterns.add(pattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME));
    }
    return patterns;
  }

  private static ResourcePattern pattern(ResourceType type, String name) {
    boolean isPrefix = name.length() > 1 && name.endsWith("*");
    return isPrefix
        ? new ResourcePattern(type, name.substring(0, name.length() - 1), PatternType.PREFIXED)
        : new ResourcePattern(type, name, PatternType.LITERAL);
  }
}
