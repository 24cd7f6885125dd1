package milena.group.streams;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.streams.StickyAssignor.Candidate;

/** Computes the target assignment of a streams group. One object serves all groups. */
public interface TaskAssignor {
  /** Kafka's assignor {@code sticky}. */
  TaskAssignor STICKY =
      application -> {
        SortedMap<String, Candidate> members = new TreeMap<>();
        application
            .members()
            .forEach(
                (id, its) ->
                    members.put(
                        id,
                        new Candidate(
                            its.said().processId(), its.former(), its.offsets().offsets())));
        return StickyAssignor.assign(members, application.topology(), application.standbys());
      };

  /**
   * A member of the group.
   *
   * @param former its part of the last target
   */
  record Member(StreamsMember said, Set<Task> former, TaskOffsets offsets) {}

  /**
   * The input of a target assignment. It shares no mutable state with the group.
   *
   * @param members by member id
   * @param topology is ready
   * @param standbys how many copies of each task's state are wanted
   * @param tags the client tags over which those should be spread
   */
  record Application(
      SortedMap<String, Member> members,
      ConfiguredTopology topology,
      int standbys,
      List<String> tags) {}

  /** The tasks of each member, by member id. */
  Map<String, Set<Task>> assign(Application application);
}
