/**
 * This package checks partition recovery in every order of a few writes, crashes and losses. The
 * controller's decisions, the codecs, and the replica's states and verdicts are the product's.
 * Logs, fetches and commits are a model, in which each replica sees the controller's newest
 * decision.
 */
package milena.metadata.recovery.model;
