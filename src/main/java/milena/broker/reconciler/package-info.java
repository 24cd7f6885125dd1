/**
 * Starts, updates and deletes a node's replicas as the cluster image says, and chooses their log
 * directories ({@link milena.broker.reconciler.ReplicaReconciler}).
 */
package milena.broker.reconciler;
