/** Contains the value types and small mechanisms that all packages share. */
package milena.common;
