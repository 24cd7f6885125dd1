package milena.tiering.store;

import static org.junit.Assert.assertEquals;

import java.util.Optional;
import milena.common.StartFailure;
import milena.common.config.TierStore;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ObjectStoresTest extends JUnitSuite {
  @Test
  public void aProgramWithoutTheSdkIsToldWhatToAdd() {
    TierStore.Bucket bucket =
        new TierStore.Bucket("b", "", Optional.empty(), Optional.empty(), false);
    assertEquals(
        "Remote storage s3://b needs the AWS SDK 2.30 or later: add the artifacts s3, sts and"
            + " url-connection-client of software.amazon.awssdk to this application.",
        Assert.assertThrows(
                StartFailure.class,
                () -> ObjectStores.requireSdk(bucket, ClassLoader.getPlatformClassLoader()))
            .getMessage());
  }
}
