package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.metadata.MirrorOptions;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;
import milena.mirror.core.Differences;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds out whether a source may hide selected topics or groups. Kafka filters its listings
 * silently, but denies a request for a name whether or not the name exists. It blocks.
 */
record SourceVisibility(MirrorOptions options, SourceQueries queries, Differences found) {
  /** Completes a prefix to a name that no ACL of its own covers. */
  private static final String SUFFIX = "milena-mirror-probe";

  private static final Pattern LITERAL_START =
      Pattern.compile("\\^?((?:(?:[\\w.-]|\\\\[.-])(?![*+?{]))*+)\\$?");

  /**
   * @param requested a pattern that narrows the selected topics
   */
  void compare(String requested, boolean withGroups) {
    if (!deniedTopics(probesOf(requested)).isEmpty()) {
      deniedTopics(probesOf(options.topics())).forEach(this::addHiddenTopic);
    }
    try {
      Predicate<String> isSelected = options.topicFilter().and(MirrorOptions.filter(requested));
      deniedTopics(
              queries.acls().stream()
                  .map(AclBinding::pattern)
                  .filter(
                      each -> each.resourceType() == ResourceType.TOPIC && !each.name().equals("*"))
                  .map(
                      each ->
                          each.name() + (each.patternType() == PatternType.PREFIXED ? SUFFIX : ""))
                  .filter(isSelected))
          .forEach(this::addHiddenTopic);
    } catch (SecurityDisabledException hidesNothing) {
      return;
    } catch (ClusterAuthorizationException | UnsupportedVersionException e) {
      found.add(
          Kind.ACCESS,
          "",
          "without DESCRIBE on the source's cluster, a topic or group that an ACL of its own hides goes unnoticed.");
      // With that permission, the source lists all groups, and reading a hidden one fails.
      if (withGroups) {
        compareGroups();
      }
    }
  }

  private List<String> deniedTopics(Stream<String> probes) {
    List<String> names =
        probes
            .filter(options.exceptFilter().negate())
            .filter(name -> !queries.shows(name))
            .distinct()
            .toList();
    return await(queries.client().metadata(names))
        .topicsByError(Errors.TOPIC_AUTHORIZATION_FAILED)
        .stream()
        .sorted()
        .toList();
  }

  private void addHiddenTopic(String probe) {
    found.add(
        Kind.UNKNOWN,
        Verdict.ACCEPTABLE,
        probe.replace(SUFFIX, "*"),
        "the source may hide selected topics, because it denies DESCRIBE on %s. Grant the mirror's user access, or narrow --topics.");
  }

  private void compareGroups() {
    var request = new DescribeGroupsRequestData().setGroups(probesOf(options.groups()).toList());
    DescribeGroupsResponse response =
        await(queries.client().sendToAny(new DescribeGroupsRequest.Builder(request)));
    for (var group : response.data().groups()) {
      if (group.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()) {
        found.add(
            Kind.UNKNOWN,
            Verdict.ACCEPTABLE,
            group.groupId().replace(SUFFIX, "*"),
            "the source may hide selected groups, because it denies DESCRIBE on %s. Grant the mirror's user access, or narrow --groups.");
      }
    }
  }

  /** Returns a name for each alternative of a pattern: itself, or its literal start completed. */
  static Stream<String> probesOf(String pattern) {
    String flat = pattern.replaceFirst("^\\^?\\(([^()]*)\\)\\$?$", "$1");
    for (String last = ""; !flat.equals(last); ) {
      last = flat;
      flat = flat.replaceAll("\\([^()]*\\)|\\[[^\\]]*]", ".*");
    }
    return Stream.of(flat.split("\\|"))
        .filter(each -> !each.isEmpty())
        .map(
            each -> {
              Matcher start = LITERAL_START.matcher(each);
              start.lookingAt();
              return start.group(1).replace("\\", "") + (start.end() < each.length() ? SUFFIX : "");
            })
        .distinct();
  }
}
