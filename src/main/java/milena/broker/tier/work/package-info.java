/**
 * Runs what a broker's leaders ask of the store: lists, copies and deletions. {@link
 * milena.broker.tier.work.TierWork} has the threads, the copy quota and the problems that they
 * share.
 */
package milena.broker.tier.work;
