package milena.broker.group;

import milena.broker.coordinator.Coordinators;
import milena.common.config.GroupsConfig;
import milena.group.GroupView;
import milena.group.message.GroupRequest;
import milena.group.message.GroupResponse;

/** The consumer groups that this node coordinates. */
public final class GroupCoordinators extends Coordinators<GroupRequest, GroupResponse, GroupView> {
  public GroupCoordinators(GroupsConfig config, GroupContext context) {
    super(new GroupKind(config, context));
  }
}
