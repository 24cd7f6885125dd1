/**
 * These programs measure the test kit, for {@code bench/testkit.sh} and {@code bench/overload.sh}.
 */
package milena.bench.testkit;
