package milena.metadata;

import static org.junit.Assert.assertEquals;

import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.testing.ProductClasses;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Code that deletes because of metadata takes a {@link VerifiedImage}, or a value made of one. */
@Category(Slow.class)
public class DeletionChecksTest extends JUnitSuite {
  private static final Set<String> EVIDENCE =
      Set.of("VerifiedImage", "DeletionPermit", "Confirmed");

  @Test
  public void onlyReportsAskWhetherARollbackIsPending() {
    assertNames(
        Set.of(
            "VerifiedImage",
            "RollbackDecisions",
            // These report the rollback, or spare the controller a step that it would skip.
            "AcceptRollbackHandler",
            "BalancerRounds",
            "RollbackAlert",
            "Situation"),
        callers("Rollback.isPending", "Rollback.isAccepted")
            .map(caller -> caller.getOwner().getSimpleName()));
  }

  /** Any two images would do, so only a broker's own sequence of images may be passed. */
  @Test
  public void onlyThoseWhoFollowTheImagesDeriveAPermitFromAChange() {
    assertNames(
        Set.of("ReconcilerBehavior.remove", "DirectoryTasks.eraseDeletedTopics"),
        callers("DeletionPermit.ofRemovedReplica", "DeletionPermit.ofEndedGracePeriod")
            .map(DeletionChecksTest::name));
  }

  /** The log and the stores don't know the metadata, so the compiler can't check their callers. */
  @Test
  public void otherDeletionsHaveTheirOwnEvidence() {
    assertNames(
        Set.of(
            // The stores pass their callers' deletions on.
            "BucketSegments.delete",
            "BucketSegments.forgetLogStart",
            "OwnedObjects.delete",
            "PluginSegments.delete",
            "ReplicaHost.erase",
            "WatchedSegments.delete",
            // The data has another copy, or was never complete.
            "ClusterDirectory.add",
            "MetadataUploads.copy",
            "PluginCleanup.deleteLeftovers",
            "ReplicaLog.deleteIn",
            "ReplicaMove.onPostStop",
            "SetAsideCleanup.run",
            // The same, or the caller has a verified image.
            "PartitionsOnDisk.dropCopy",
            // A tier epoch that has risen proves it, or a verified image.
            "Replica.followTiering",
            // Commands for backups and restores.
            "OwnersObjects.delete",
            "PartitionCopy.open"),
        callers(
                "DeletedReplicas.erase",
                "LogCleanup.planCompaction",
                "LogCleanup.planRetention",
                "ObjectStore.delete",
                "PartitionLog.leaveTier",
                "ReplicaDirectory.dropCopy",
                "ReplicaDirectory.erase",
                "ReplicaDirectory.markDeleted",
                "ReplicaHost.erase",
                "SegmentChanges.delete",
                "SegmentStore.delete")
            .filter(
                caller ->
                    caller.getRawParameterTypes().stream()
                        .noneMatch(type -> EVIDENCE.contains(type.getSimpleName())))
            .map(DeletionChecksTest::name));
  }

  private static Stream<JavaCodeUnit> callers(String... methods) {
    return ProductClasses.get().stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(
            call ->
                List.of(methods)
                    .contains(call.getTargetOwner().getSimpleName() + "." + call.getName()))
        .map(JavaCodeUnitAccess::getOrigin);
  }

  private static String name(JavaCodeUnit method) {
    return method.getOwner().getSimpleName() + "." + method.getName();
  }

  private static void assertNames(Set<String> expected, Stream<String> found) {
    assertEquals(
        "see docs/internals/destructive-steps.md",
        new TreeSet<>(expected),
        found.collect(Collectors.toCollection(TreeSet::new)));
  }
}
