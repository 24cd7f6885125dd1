/**
 * What a running node serves at its ports and in its console: joins the APIs of all subjects with
 * the node's parts.
 */
package milena.node.serving;
