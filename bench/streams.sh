#!/usr/bin/env bash
# Measures the streams beside Alpakka Kafka. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
cd "$home"

[ -f target/micro.classpath ] || mvn -q -B -Dspotless.check.skip=true test-compile \
  dependency:build-classpath -Dmdep.outputFile=target/micro.classpath -Dmdep.includeScope=test

streams_load() { # RECORDS BYTES [BOOTSTRAP SERVERS]
  java -Xmx1g -cp "target/classes:target/test-classes:$(cat target/micro.classpath)" milena.bench.StreamsLoad \
    "$1" "$2" "$rounds" "${@:3}" 2>>"$work/clients.log" | grep '^{' | keep
}

[ $# -gt 0 ] || set -- cluster port
for part in "$@"; do
  case $part in
    cluster) streams_load "${N100:-2000000}" 100 ;;
    port)
      wipe milena
      launch milena 1
      streams_load "${N100:-2000000}" 100 "$(address milena)"
      streams_load "${N1K:-400000}" 1024 "$(address milena)"
      drop milena
      ;;
    *) fail "Unknown part: $part. The parts are cluster and port." ;;
  esac
done
report
