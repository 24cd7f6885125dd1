#!/usr/bin/env bash
# Runs large clusters in one JVM: they take writes, lose a rack and recover.
# Usage: many-brokers.sh [BROKERS]... See README.md.
set -euo pipefail
cd "$(dirname "$0")/.."
mvn -q -B test-compile \
  dependency:build-classpath -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=test
[ $# -gt 0 ] || set -- 10 30 100
exec java "-Xmx${HEAP:-8g}" -XX:+UseParallelGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=200m \
  -cp "target/test-classes:target/classes:$(cat target/bench.classpath)" \
  milena.bench.scale.ManyBrokers "${SESSION_MS:-30000}" "$@"
