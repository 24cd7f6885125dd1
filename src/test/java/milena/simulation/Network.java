package milena.simulation;

import java.util.HashSet;
import java.util.Set;
import java.util.function.IntBinaryOperator;

/** Delays, reorders, drops and repeats messages, and can be cut between any two places. */
final class Network {
  static final int LOST = -1;
  private static final int PACKET_MS = 100;

  private record Link(int from, int to) {}

  private final Happenings happenings;
  private final int leastMs;
  private final Set<Link> cut = new HashSet<>();
  private boolean faulty = true;
  private IntBinaryOperator delayMs = (from, to) -> 0;
  private IntBinaryOperator bytesPerSecond = (from, to) -> Integer.MAX_VALUE;

  /**
   * @param leastMs what every message takes at least
   */
  Network(Happenings happenings, int leastMs) {
    this.happenings = happenings;
    this.leastMs = leastMs;
  }

  /** The place of a controller; brokers' places are their numbers. */
  static int controller(int number) {
    return -1 - number;
  }

  boolean isCut(int from, int to) {
    return cut.contains(new Link(from, to));
  }

  /** What is sent arrives once or never. */
  void send(int from, int to, Runnable arrives) {
    int extraMs = delayMs.applyAsInt(from, to);
    if (extraMs == LOST || isCut(from, to) || (faulty && happenings.random().nextInt(25) == 0)) {
      return;
    }
    boolean late = faulty && happenings.random().nextInt(20) == 0;
    happenings.in(leastMs + extraMs + happenings.random().nextInt(late ? 600 : 10), arrives);
  }

  /** Sends a response on the connection that its request has used, so it has that link's faults. */
  void respond(int client, int server, Runnable arrives) {
    send(client, server, arrives);
  }

  /** What is sent arrives once or never, and may take so long that it is sent again meanwhile. */
  void sendSlowly(int from, int to, Runnable arrives) {
    boolean slow = faulty && happenings.random().nextInt(8) == 0;
    int extraMs = slow ? happenings.random().nextInt(2500) : 0;
    send(from, to, () -> happenings.in(extraMs, arrives));
  }

  /** What is sent may arrive twice. */
  void sendCarelessly(int from, int to, Runnable arrives) {
    send(from, to, arrives);
    if (faulty && happenings.random().nextInt(20) == 0) {
      send(from, to, arrives);
    }
  }

  /** Sends a message in packets, which take their time on a narrow link. */
  void stream(int from, int to, int bytes, Runnable onPacket, Runnable arrives) {
    int rest = bytes - Math.max(1, bytesPerSecond.applyAsInt(from, to) / (1_000 / PACKET_MS));
    if (rest <= 0) {
      send(from, to, arrives);
    } else if (!isCut(from, to) && delayMs.applyAsInt(from, to) != LOST) {
      onPacket.run();
      happenings.in(PACKET_MS, () -> stream(from, to, rest, onPacket, arrives));
    }
  }

  void narrow(IntBinaryOperator bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** One way only, as broken networks do. */
  void cut(int from, int to) {
    cut.add(new Link(from, to));
  }

  /** Gives each message a further delay, or {@link #LOST}. */
  void impair(IntBinaryOperator delayMs) {
    this.delayMs = delayMs;
  }

  void heal() {
    cut.clear();
  }

  void becomeFaulty() {
    faulty = true;
  }

  void becomeReliable() {
    faulty = false;
    cut.clear();
  }
}
