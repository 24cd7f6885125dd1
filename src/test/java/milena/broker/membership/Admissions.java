package milena.broker.membership;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.broker.controller.Controller;
import milena.broker.raft.RatisMetadataLog;
import milena.broker.raft.TestVoters;
import milena.metadata.MemberNode;
import milena.metadata.MetadataHistory;

/** The {@link VoterAdmission}s of three voters in one system, without a real controller. */
final class Admissions {
  private final TestVoters voters;
  private final Map<Integer, ActorRef<VoterAdmission.Ask>> running = new ConcurrentHashMap<>();

  private Optional<ActorRef<Controller.Command>> controller = Optional.empty();
  private Runnable restart = () -> {};

  Admissions(TestVoters voters) {
    this.voters = voters;
  }

  /** Applies to the voters that are started from now on. */
  void connect(ActorRef<Controller.Command> controller, Runnable restart) {
    this.controller = Optional.of(controller);
    this.restart = restart;
  }

  void start(int id, boolean mayFound) throws IOException {
    RatisMetadataLog log = voters.start(id);
    Optional<ActorRef<Controller.Command>> connected = controller;
    running.put(
        id,
        voters
            .kit()
            .spawn(
                VoterAdmission.create(
                    new VoterAdmission.Setup(
                        log,
                        new MemberNode(id, "here", 1, id, false),
                        others(id),
                        leader -> connected,
                        new KnownHistory(
                            MetadataHistory.endOf(log.image()),
                            Optional.of(log),
                            Set.of(),
                            restart),
                        mayFound,
                        false,
                        new VoterAdmission.Listener() {
                          @Override
                          public void onAccepted(String clusterId) {}

                          @Override
                          public void onRejected(String why) {}
                        }))));
  }

  private VoterAdmission.Others others(int id) {
    return new VoterAdmission.Others(
        TestVoters.IDS.stream().filter(each -> each != id).toList(),
        other -> Optional.ofNullable(running.get(other)));
  }

  void stop(int id) {
    voters.kit().stop(running.remove(id));
    voters.stop(id);
  }
}
