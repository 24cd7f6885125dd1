/**
 * Makes appends to any number of logs durable with one fsync per log directory.
 *
 * <p>A segment with a {@link milena.log.disk.JournalMark} may copy its new bytes into the {@link
 * milena.log.journal.FlushJournal} in place of an fsync. After a crash, {@link
 * milena.log.journal.JournalReplay} writes them back, before any log opens. An entry names its
 * segment only by the mark's token, so removing the mark revokes all of the segment's entries. That
 * happens before its bytes change in any way but an append.
 */
package milena.log.journal;
