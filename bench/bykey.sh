#!/usr/bin/env bash
# Measures parallel processing by key beside Alpakka Kafka. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
cd "$home"

[ -f target/micro.classpath ] || mvn -q -B -Dspotless.check.skip=true test-compile \
  dependency:build-classpath -Dmdep.outputFile=target/micro.classpath -Dmdep.includeScope=test

java -cp "target/classes:target/test-classes:$(cat target/micro.classpath)" milena.bench.ByKeyLoad \
  30000 "$rounds" 2>>"$work/clients.log" | grep -E '^[0-9]+\|' |
  while IFS='|' read -r per_second case system; do
    record "$system" "streams: by key, $case" "\"records_per_s\":$per_second"
  done
report
