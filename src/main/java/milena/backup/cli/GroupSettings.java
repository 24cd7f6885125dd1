package milena.backup.cli;

import static milena.cli.client.Results.await;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Reads the settings of groups of all types. A group can have settings before it exists. */
final class GroupSettings {
  private GroupSettings() {}

  /**
   * @param warnings gets a message if settings are missing because of ACLs
   */
  static Map<ConfigResource, Config> read(Admin admin, Consumer<String> warnings) {
    Set<ConfigResource> groups = new HashSet<>();
    for (GroupListing group : await(admin.listGroups().all())) {
      groups.add(new ConfigResource(ConfigResource.Type.GROUP, group.groupId()));
    }
    groups.addAll(configured(admin));
    Map<ConfigResource, Config> settings = new HashMap<>();
    int forbidden = 0;
    for (var group : admin.describeConfigs(groups).values().entrySet()) {
      try {
        settings.put(group.getKey(), await(group.getValue()));
      } catch (AuthorizationException e) {
        forbidden++;
      } catch (InvalidRequestException | UnsupportedVersionException e) {
        // Before Kafka 4.0, groups have no settings.
      }
    }
    if (forbidden > 0) {
      warnings.accept(
          "The settings of %d groups are not in the backup: DescribeConfigs is denied for them."
              .formatted(forbidden));
    }
    return settings;
  }

  private static Collection<ConfigResource> configured(Admin admin) {
    try {
      return await(
          admin
              .listConfigResources(
                  Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
              .all());
    } catch (UnsupportedVersionException | AuthorizationException e) {
      return Set.of(); // the existing groups are still copied
    }
  }
}
