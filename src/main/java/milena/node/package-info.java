/**
 * A node as programs and the command line see it ({@link milena.node.MilenaNode}), and its runs
 * from start to end. The packages below have the parts of a run; each sees only those before it:
 * {@code logging}, {@code storage}, {@code settings}, {@code network}, {@code actors}, {@code
 * plugins}, {@code serving}.
 */
package milena.node;
