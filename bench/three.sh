#!/usr/bin/env bash
# Measures three nodes of each system with stock clients. See README.md.
set -euo pipefail
NODES=3
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
seconds=${SECONDS_EACH:-5}

# Deleting the files of one load would slow down the next.
more() { echo log.segment.delete.delay.ms=3600000; }

part_loads() { # SYSTEM
  local loads=("warm:${WARM:-40}")
  for _ in $(seq "$rounds"); do
    loads+=("produce:100:all:default:$seconds" "produce:1024:all:large:$seconds" consume:1024 "latency:0:$seconds")
  done
  warm_pages 2048
  LIMIT=900 measure "$1" ReplicatedLoad "${loads[@]}"
}

part_transactions() { # SYSTEM
  WARMING=1 measure "$1" TransactionLoad 1
  for _ in $(seq "$rounds"); do measure "$1" TransactionLoad "$seconds"; done
}

part_idle() { sync; idle_and_grow "$1"; }

cluster() { # SYSTEM PART...
  started "$1" start
  for part in "${@:2}"; do "part_$part" "$1"; done
  drop "$1"
}

# Clusters at rest don't disturb each other, so all are measured in the same seconds.
rest_together() {
  local system
  both 1 up
  sleep "${WARM:-90}"
  for system in ${SYSTEMS:-kafka milena}; do idle "$system" idle & done
  wait
}

prepare
[ $# -gt 0 ] || set -- loads transactions idle
if [ "$*" = rest ]; then rest_together; else both 1 cluster "$@"; fi
report
