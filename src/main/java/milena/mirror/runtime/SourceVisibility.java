package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.metadata.MirrorOptions;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;
import milena.mirror.core.Differences;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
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
      deniedTopics(
              queries.acls().stream().flatMap(acl -> probeOf(acl.pattern(), requested).stream()))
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

  /** A name that this ACL covers, if it may cover a selected topic. */
  private Optional<String> probeOf(ResourcePattern covered, String requested) {
    String name = covered.name();
    if (covered.resourceType() != ResourceType.TOPIC || name.equals("*")) {
      return Optional.empty();
    }
    return covered.patternType() == PatternType.PREFIXED
        ? Optional.of(name + SUFFIX)
            .filter(any -> mayExtend(options.topics(), name) && overlaps(requested, name))
        : Optional.of(name).filter(options.topicFilter().and(MirrorOptions.filter(requested)));
  }

  /** Whether a pattern may match names with this prefix that its own probes don't stand for. */
  private static boolean mayExtend(String pattern, String prefix) {
    return probesOf(pattern)
        .filter(probe -> probe.endsWith(SUFFIX))
        .anyMatch(probe -> prefix.startsWith(probe.replace(SUFFIX, "")));
  }

  private static boolean overlaps(String pattern, String prefix) {
    return mayExtend(pattern, prefix)
        || probesOf(pattern).anyMatch(probe -> probe.startsWith(prefix));
  }

  private List<String> deniedTopics(Stream<String> probes) {
    return queries.denied(probes.filter(options.exceptFilter().negate()));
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
