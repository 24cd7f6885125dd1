/** These tests cover log directories, the segment format and crash recovery. */
package milena.it.storage;
