/**
 * Implements the source for share groups. {@link milena.streams.share.ShareSource} is the stage,
 * and {@link milena.streams.share.ShareSourceSession} its actor. The actor's {@link
 * milena.streams.share.ShareReader} makes the calls to the brokers, with a {@link
 * milena.streams.share.ShareMembership} for heartbeats and leaders, and a {@link
 * milena.streams.share.ShareFetcher} for each broker, which decides what to send next.
 */
package milena.streams.share;
