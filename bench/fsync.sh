#!/usr/bin/env bash
# Measures three replicas with and without fsync. See README.md.
set -euo pipefail
NODES=3
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
seconds=${SECONDS_EACH:-6}
warm_rounds=${WARM_ROUNDS:-4}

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

rows=("$@")
[ $# -gt 0 ] || rows=(plain-peak fsync-peak plain-2000 fsync-2000 fsync-wide)
prepare
nodes=1 record all setup "$(printf '"%s":"%s",' build "$("$home/bin/milena" version | sed -n 1p)" \
  date "$(date +%F)" cores "$(nproc)" seconds "$seconds" warm_rounds "$warm_rounds")\"rounds\":$rounds"
coproc PRODUCER { LIMIT=1d program ProduceLoad; }
both 1 up
for name in "${rows[@]}"; do
  for round in $(seq "$warm_rounds"); do WARMING=1 both "$round" row "$name"; done
  repeat row "$name"
done
report
if [ $# = 0 ]; then
  cp "$out" "$here/fsync.jsonl"
  "$here/report.py" "$here/results.jsonl" "$home/docs"
fi
