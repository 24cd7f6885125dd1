package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.TIMEOUT_MS;
import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import milena.broker.controller.MirrorCommands;
import milena.common.Amounts;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.MirrorOptions;
import milena.metadata.mirror.AclDifference;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.api.MirrorChange;
import milena.mirror.api.MirrorQuery;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/** Carries out a {@link MirrorChange}, and blocks until this broker's image shows the result. */
record MirrorChanges(MirrorContext context, SourceFiles files, RunningSources sources) {
  /** Returns the result that {@link MirrorChange.Action} describes. */
  List<String> apply(MirrorChange change) {
    String source = change.source();
    switch (change.action()) {
      case START -> {
        return start(source, change.options(), change.isConfirmed());
      }
      case PAUSE, RESUME -> {
        boolean pauses = change.action() == MirrorChange.Action.PAUSE;
        context.commit(replyTo -> new MirrorCommands.PauseSource(source, pauses, replyTo));
        context.awaitImage(
            image ->
                MirrorSource.find(image, source)
                    .filter(now -> now.policy().isPaused() == pauses)
                    .isPresent());
      }
      case PROMOTE ->
          context.commit(
              replyTo ->
                  new MirrorCommands.PromoteMirrors(source, Optional.of(change.topics()), replyTo));
      case PROMOTE_ALL ->
          context.commit(
              replyTo -> new MirrorCommands.PromoteMirrors(source, Optional.empty(), replyTo));
      case ADOPT -> {
        return new ExistingTopics(context, files, sources).adopt(source, change.topics());
      }
      case RECOPY -> {
        return new ExistingTopics(context, files, sources)
            .recopy(source, change.topics(), change.isConfirmed());
      }
      case ACCEPT_RETENTION -> {
        return acceptRetention(source);
      }
      case END -> {
        context.commit(replyTo -> new MirrorCommands.EndSource(source, replyTo));
        context.awaitImage(image -> MirrorSource.find(image, source).isEmpty());
      }
    }
    return List.of();
  }

  private List<String> start(String name, MirrorOptions given, boolean isConfirmed) {
    if (given.acls() && !context.hasAuthorizer()) {
      throw Errors.SECURITY_DISABLED.exception(
          "--acls needs an authorizer in this cluster, or nothing would enforce them. Set authorizer.class.name.");
    }
    boolean copiedAcls =
        MirrorSource.find(context.image(), name)
            .filter(known -> known.options().acls())
            .isPresent();
    boolean hadProducers =
        !HiddenConfig.Flag.MIRRORS.isSet(context.image()) && context.image().nextProducerId() > 0;
    long delayMs =
        MirrorSource.find(context.image(), name)
            .map(known -> known.options().deletionDelayMs())
            .orElse(0L);
    if (given.deletionDelayMs() < delayMs && !isConfirmed) {
      throw Errors.POLICY_VIOLATION.exception(
          "The deletion delay of %s may keep the last copy of records, which a shorter one deletes. Repeat --deletion-delay, or add --yes."
              .formatted(Amounts.time(delayMs)));
    }
    MirrorOptions options =
        given.acls() || given.ignoresAcls()
            ? given
            : given.withAcls(copiedAcls || copiesAclsByDefault(name));
    Probe probe = probe(name, options);
    List<AclBinding> onlyHere = probe.acls().removed();
    if (!copiedAcls && !isConfirmed && !onlyHere.isEmpty()) {
      throw Errors.POLICY_VIOLATION.exception(
          "--acls would remove the ACLs that only this cluster has: %s. To accept that, add --yes."
              .formatted(Amounts.firstOf(onlyHere)));
    }
    context.commit(
        replyTo -> new MirrorCommands.StartSource(name, probe.clusterId(), options, replyTo));
    if (isConfirmed) {
      MirrorReconciler.applyAcls(context, name, probe.acls());
    }

    if (context.awaitImage(
        image ->
            MirrorSource.find(image, name)
                .filter(source -> source.options().equals(options))
                .isPresent())) {
      reconcileNow(name);
    }
    List<String> remarks = new ArrayList<>();
    if (copiedAcls && !options.acls()) {
      remarks.add("ACLs are no longer copied. To resume that, repeat the command with --acls.");
    } else if (options.acls() && !given.acls()) {
      remarks.add(
          "The source's ACLs are copied, and replace those of topics, groups and transactional ids here. --no-acls ends that.");
    }
    List<String> excluded =
        MirrorSource.find(context.image(), name).stream()
            .flatMap(source -> source.topics(context.image(), options.except()).stream())
            .filter(mirror -> !mirror.config().isPromoted())
            .map(MirrorTopic::name)
            .toList();
    if (!excluded.isEmpty()) {
      remarks.add(
          "Despite --except, these topics stay mirrors until you promote or delete them: %s."
              .formatted(Amounts.firstOf(excluded)));
    }
    if (hadProducers) {
      remarks.add(
          "This cluster has given out producer ids that the source may also use. Restart its running producers before they write to a promoted topic, or records can be dropped as duplicates.");
    }
    return remarks;
  }

  private void reconcileNow(String name) {
    await(
        sources
            .require(name)
            .reconcileNow()
            .completeOnTimeout(null, MirrorContext.VISIBLE_MS, TimeUnit.MILLISECONDS));
  }

  private List<String> acceptRetention(String name) {
    ClusterImage image = context.image();
    MirrorSource source = MirrorSource.requireRunning(image, name);
    List<SourceTopic> changed =
        SourceTopics.read(
                sources.require(name).client(),
                source,
                image,
                topic -> source.topic(image, topic).isPresent())
            .stream()
            .filter(topic -> source.topic(image, topic.name()).orElseThrow().needsUpdate(topic))
            .toList();
    if (changed.isEmpty()) {
      return List.of();
    }
    context.commit(replyTo -> new MirrorCommands.ReconcileMirrors(name, changed, replyTo));
    context.awaitImage(
        now ->
            changed.stream()
                .allMatch(
                    topic ->
                        source
                            .topic(now, topic.name())
                            .filter(mirror -> mirror.needsUpdate(topic))
                            .isEmpty()));
    reconcileNow(name);
    return List.of(
        "Copied the settings of %s."
            .formatted(Amounts.firstOf(changed.stream().map(SourceTopic::name).toList())));
  }

  /**
   * A mirror can be read at once, so a source's ACLs must be copied or declined before it exists.
   * Copying them is safe only if it can change nobody's access to anything else.
   *
   * @return false if the source has no authorizer
   */
  private boolean copiesAclsByDefault(String name) {
    List<AclBinding> acls;
    try (SourceClient client = files.connect(name, anyCluster -> {})) {
      acls = SourceQueries.open(client, TIMEOUT_MS).acls();
    } catch (SecurityDisabledException | UnsupportedVersionException hasNone) {
      return false;
    } catch (ClusterAuthorizationException e) {
      throw needsChoice(
          "the mirror's user may not read them. Grant it DESCRIBE on the source's cluster");
    } catch (KafkaException e) {
      throw SourceTopics.unusable(name, e);
    }
    ClusterImage image = context.image();
    Optional<MirrorSource> known = MirrorSource.find(image, name);
    boolean isShared =
        MirrorSource.clusterIds(image).keySet().stream().anyMatch(other -> !other.equals(name))
            || !AclDifference.of(image, acls).removed().isEmpty()
            || image.topicIds().keySet().stream()
                .filter(MirrorOptions.topicFilter(MirrorQuery.ALL_TOPICS))
                .anyMatch(topic -> known.flatMap(source -> source.topic(image, topic)).isEmpty());
    if (context.hasAuthorizer() && !isShared) {
      return true;
    }
    throw needsChoice(
        context.hasAuthorizer()
            ? "a copy would also replace the ACLs of this cluster's other topics and groups. Add --acls to accept that"
            : "this cluster has no authorizer, so everybody could read the mirrors. Set authorizer.class.name");
  }

  private static KafkaException needsChoice(String obstacle) {
    return Errors.POLICY_VIOLATION.exception(
        "The source uses ACLs, but %s, or add --no-acls to mirror without them."
            .formatted(obstacle));
  }

  /**
   * @param acls empty unless they are to be copied
   */
  private record Probe(String clusterId, AclDifference acls) {}

  /** Tries the source's file with a new client. */
  private Probe probe(String name, MirrorOptions options) {
    try (SourceClient client = files.connect(name, anyCluster -> {})) {
      SourceQueries queries = SourceQueries.open(client, TIMEOUT_MS);
      return new Probe(
          Optional.ofNullable(queries.metadata().clusterId())
              .orElseThrow(() -> new KafkaException("it has no cluster id")),
          options.acls()
              ? AclDifference.of(context.image(), queries.acls())
              : new AclDifference(List.of(), List.of()));
    } catch (KafkaException e) {
      throw SourceTopics.unusable(name, e);
    }
  }
}
