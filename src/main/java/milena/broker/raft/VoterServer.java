package milena.broker.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.IOUtils;

/** Starts the Ratis server of a voter. */
final class VoterServer {
  private VoterServer() {}

  /**
   * @param transport sends requests to the other voters
   * @param threads the thread group of all the server's threads
   * @throws IOException when what is on disk can't be read, or belongs to a running node
   */
  static RaftServer start(
      RaftSettings settings,
      MetadataStateMachine machine,
      RaftRpc.Transport transport,
      ThreadGroup threads)
      throws IOException {
    return inGroup(threads, () -> startHere(settings, machine, transport, threads));
  }

  private static RaftServer startHere(
      RaftSettings settings,
      MetadataStateMachine machine,
      RaftRpc.Transport transport,
      ThreadGroup threads)
      throws IOException {
    RaftProperties properties =
        RatisProperties.of(settings, settings.voters().size() == 1 && !hasAddedVoters(settings));
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RatisMetadataLog.peerId(settings.nodeId()))
            .setGroup(RaftGroup.valueOf(RatisMetadataLog.GROUP, peers(settings.voters())))
            .setStateMachine(machine)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setProperties(properties)
            .setParameters(RaftRpc.parameters(transport))
            .setThreadGroup(threads)
            .build();
    try {
      server.start();
      return server;
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** Whether Ratis has stored more than one voter. The settings may not name those added later. */
  private static boolean hasAddedVoters(RaftSettings settings) {
    try {
      return storedVoters(settings.metadataDirectory()) > 1;
    } catch (IOException e) {
      return true; // the timeouts for several voters suit one, too
    }
  }

  /** The number of voters in Ratis's configuration file; 0 before the first start. */
  static int storedVoters(Path metadataDirectory) throws IOException {
    Path stored = RaftSettings.groupDirectory(metadataDirectory).resolve("current/raft-meta.conf");
    return Files.exists(stored)
        ? LogEntryProto.parseFrom(Files.readAllBytes(stored))
            .getConfigurationEntry()
            .getPeersCount()
        : 0;
  }

  /** Runs a task on a thread of this group, which its new threads inherit. */
  private static <T> T inGroup(ThreadGroup threads, Callable<T> task) throws IOException {
    FutureTask<T> future = new FutureTask<>(task);
    new Thread(threads, future, threads.getName() + "-start").start();
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while the metadata log was starting", e);
    } catch (ExecutionException e) {
      throw IOUtils.asIOException(e.getCause());
    }
  }

  /** The voters as Ratis peers. */
  static List<RaftPeer> peers(List<Integer> voters) {
    return voters.stream()
        .map(id -> RaftPeer.newBuilder().setId(RatisMetadataLog.peerId(id)).build())
        .toList();
  }
}
