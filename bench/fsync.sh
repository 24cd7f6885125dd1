#!/usr/bin/env bash
# Measures three replicas with and without fsync. See README.md.
set -euo pipefail
NODES=3
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
seconds=${SECONDS_EACH:-6}

produce() { # SYSTEM ROW TOPIC RECORDS-PER-SECOND
  sync
  echo "$(address "$1") $3 $4 $seconds ${pid[$1]}" >&"${PRODUCER[1]}"
  local fields
  read -r -t $((seconds + 180)) fields <&"${PRODUCER[0]}"
  record "$1" "$2" "$fields"
}

row() { # SYSTEM ROW, as in fsync-2000, plain-peak or fsync-wide
  local partitions=48 rate=2000 settings=(retention.bytes=200000000 segment.bytes=100000000)
  [[ $2 != *-wide ]] || partitions=1000
  [[ $2 != *-peak ]] || rate=0
  [[ $2 != fsync-* ]] || settings+=(flush.messages=1)
  [ -d "$work/data-$1/1/$2-0" ] || topics "$1" "$2" "$partitions" "${settings[@]}"
  produce "$1" "$2" "$2" "$rate"
}

[ $# -gt 0 ] || set -- plain-peak fsync-peak plain-2000 fsync-2000 fsync-wide
prepare
coproc PRODUCER { LIMIT=1d program ProduceLoad; }
both 1 up
for name in "$@"; do
  for round in $(seq "${WARM_ROUNDS:-3}"); do WARMING=1 both "$round" row "$name"; done
  repeat row "$name"
done
report
