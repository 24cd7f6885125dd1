package milena.replication;

import static org.junit.Assert.assertEquals;

import java.util.Map;
import milena.common.config.MirrorConfig;
import milena.record.AppendOrigin;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A mirror whose log ends at offset 10 is promoted in leader epoch 5. */
public class MirrorAdmissionTest extends JUnitSuite {
  private static final MirrorConfig MIRROR =
      new MirrorConfig("old", new Uuid(1, 1), 0, 0, 5, Map.of(), false);

  @Test
  public void aCopyIsAppendedOnlyAtItsExpectedEndAndBeforeThePromotion() {
    assertEquals(MirrorAdmission.COPY, admit(new AppendOrigin.Mirror(10, 0), 4, false));
    assertEquals(MirrorAdmission.STALE, admit(new AppendOrigin.Mirror(9, 0), 4, false));
    assertEquals(MirrorAdmission.STALE, admit(new AppendOrigin.Mirror(10, 0), 5, false));
  }

  @Test
  public void aProducerWritesOnlyAfterThePromotion() {
    assertEquals(MirrorAdmission.READ_ONLY, admit(AppendOrigin.CLIENT, 4, false));
    assertEquals(MirrorAdmission.ORDINARY, admit(AppendOrigin.CLIENT, 5, false));
  }

  @Test
  public void aMarkerTakesAnOffsetOfAMirrorOnlyToEndATransaction() {
    assertEquals(MirrorAdmission.IGNORE, admit(new AppendOrigin.Marker(2), 4, false));
    assertEquals(MirrorAdmission.ORDINARY, admit(new AppendOrigin.Marker(2), 4, true));
    assertEquals(MirrorAdmission.ORDINARY, admit(new AppendOrigin.Marker(2), 5, false));
  }

  private static MirrorAdmission admit(
      AppendOrigin origin, int leaderEpoch, boolean endsTransaction) {
    return MirrorAdmission.of(origin, MIRROR, leaderEpoch, 10, () -> endsTransaction);
  }
}
