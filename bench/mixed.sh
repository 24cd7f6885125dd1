#!/usr/bin/env bash
# Measures many connections and partitions, written and read for minutes. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
warm=${WARM:-20}
seconds=${SECONDS_EACH:-300}

mixed() { # SYSTEM
  up "$1"
  measure "$1" MixedLoad 12 6 5000 "$warm" $((seconds < 60 ? seconds : 60))
  LIMIT=$((warm + seconds + 120)) measure "$1" MixedLoad 200 1000 5000 "$warm" "$seconds"
  drop "$1"
}

prepare
both 1 mixed
report
