#!/usr/bin/env bash
# Measures the streams beside Alpakka Kafka. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
cd "$home"

[ -f target/micro.classpath ] || mvn -q -B -Dspotless.check.skip=true test-compile \
  dependency:build-classpath -Dmdep.outputFile=target/micro.classpath -Dmdep.includeScope=test

# The first round only warms the JVM.
java -cp "target/classes:target/test-classes:$(cat target/micro.classpath)" milena.bench.StreamsLoad \
  "${N100:-2000000}" 100 $((rounds + 1)) 2>>"$work/clients.log" | tr -d , |
  sed -nE '/^round 1 /d; s|^round [0-9]+ (.*[a-z]) +write +([0-9]+) .* read +([0-9]+) .*|\2 \3 \1|p' |
  while read -r written consumed system; do
    record "$system" "streams: 100 B" "\"written_per_s\":$written,\"read_per_s\":$consumed"
  done
report
