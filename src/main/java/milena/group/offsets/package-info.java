/** This package keeps a group's committed offsets by topic and partition. */
package milena.group.offsets;
