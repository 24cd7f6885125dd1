package milena.streams.parity;

import akka.actor.ActorSystem;
import java.util.Optional;
import milena.streams.Brokers;

/**
 * Where a scenario runs.
 *
 * @param brokers the link under test; without one, streams use the clients' bootstrap servers
 */
public record Target(ActorSystem system, TestClients clients, Optional<Brokers> brokers) {}
