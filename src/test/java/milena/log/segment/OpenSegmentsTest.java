package milena.log.segment;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class OpenSegmentsTest extends JUnitSuite {
  private static final int MAX = OpenSegments.FEW + 10;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private final OpenSegments open = new OpenSegments(() -> MAX);
  private final List<SegmentFile> idle = new ArrayList<>();

  @After
  public void close() {
    idle.forEach(SegmentFile::releaseByLog);
  }

  @Test
  public void idleFilesAreClosedAtTheBoundAndOpenedAgain() throws IOException {
    List<FileChannel> channels = useOnce(2 * MAX);
    assertEquals(MAX, channels.stream().filter(FileChannel::isOpen).count());
    assertFalse(channels.get(0).isOpen());
    SegmentFile first = idle.get(0).retain();
    assertTrue(first.channel().isOpen());
    first.close();
  }

  @Test
  public void aFileInUseStaysOpenEvenAfterItsLogHasLetItGo() throws IOException {
    SegmentFile inLog = newFile().retain();
    SegmentFile deleted = newFile().retain();
    List<FileChannel> read = List.of(inLog.channel(), deleted.channel());
    idle.add(inLog);
    deleted.releaseErased();
    useOnce(2 * MAX);
    assertTrue(read.stream().allMatch(FileChannel::isOpen));
    inLog.close();
    deleted.close();
    useOnce(2 * MAX);
    assertTrue(read.stream().noneMatch(FileChannel::isOpen));
  }

  private List<FileChannel> useOnce(int files) throws IOException {
    List<FileChannel> channels = new ArrayList<>();
    for (int i = 0; i < files; i++) {
      SegmentFile file = newFile().retain();
      channels.add(file.channel());
      file.close();
      idle.add(file);
    }
    return channels;
  }

  private SegmentFile newFile() throws IOException {
    return new SegmentFile(folder.newFile().toPath(), open);
  }
}
