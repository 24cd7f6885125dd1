/**
 * Contains the entry point of the command line, and the commands that start, import and restore
 * nodes.
 */
package milena.cli;
