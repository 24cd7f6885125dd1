/** This package contains the server-side assignors of consumer groups. */
package milena.group.consumer.assignor;
