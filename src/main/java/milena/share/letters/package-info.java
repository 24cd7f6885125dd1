/**
 * Dead letters of share groups (KIP-1191): records that tell a topic what a group has given up.
 * {@link milena.share.letters.Outbox} decides what is sent next and what follows from the answer,
 * {@link milena.share.letters.LetterTopic} whether a topic may get letters, and {@link
 * milena.share.letters.LetterBatch} what they look like.
 */
package milena.share.letters;
