package milena.broker.raft.disk;

import java.io.IOException;

/** A voter can't read metadata that it may have acknowledged. */
public final class DamagedMetadataException extends IOException {
  private static final long serialVersionUID = 1L;

  public DamagedMetadataException(String detail) {
    super(
        "The metadata log is damaged: "
            + detail
            + ". If the other controllers have a quorum, move __metadata.raft out of the log directory and"
            + " start this node again. Otherwise stop all nodes and run 'milena recover'");
  }
}
