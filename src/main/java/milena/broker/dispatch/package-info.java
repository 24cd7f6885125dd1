/**
 * Runs actors on the event loop that sent them a message.
 *
 * <p>A request arrives on an event loop, and its response leaves there. If the actors between had
 * threads of their own, each request would wake two threads, which wait for a core on a busy
 * machine. So actors run on the event loop itself, after it has read its sockets: {@link
 * milena.broker.dispatch.HostedExecutor} is the executor of their dispatcher, and {@link
 * milena.broker.dispatch.LoopHost} runs them on the loop. Messages from other threads are handled
 * on the dispatcher's own threads. Akka's mailbox keeps an actor to one thread at a time in any
 * case.
 *
 * <p>The loop's connections wait while an actor runs. After a long task, such as a write to a slow
 * disk, the loop therefore leaves actors to the dispatcher's threads for a while. On a node with
 * several log directories, replicas run on their directory's threads instead ({@link
 * milena.broker.dispatch.DirectoryMailbox}).
 *
 * <p>Rare work that may block gets {@link milena.common.threads.Threads}. Timers run on the {@link
 * milena.broker.dispatch.TicklessScheduler}.
 */
package milena.broker.dispatch;
