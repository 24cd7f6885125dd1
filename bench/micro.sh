#!/usr/bin/env bash
# Runs the JMH benchmarks of milena.bench; arguments are JMH's (micro.sh ProduceBench.validate -prof gc).
set -euo pipefail
cd "$(dirname "$0")/.."
mvn -q -B test-compile \
  dependency:build-classpath -Dmdep.outputFile=target/micro.classpath -Dmdep.includeScope=test
classes=target/classes:target/test-classes:$(cat target/micro.classpath)
rm -rf target/micro
mkdir target/micro
javac -d target/micro -cp "$classes" -processor org.openjdk.jmh.generators.BenchmarkProcessor \
  src/test/java/milena/bench/*.java
exec java -cp "target/micro:$classes" org.openjdk.jmh.Main "$@"
