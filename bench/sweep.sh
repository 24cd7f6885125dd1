#!/usr/bin/env bash
# Measures and plots the cost of a record as one parameter grows. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"

# Kafka would keep the files of a deleted topic for a minute.
more() { [ "$1" != kafka ] || printf '%s\n' log.initial.task.delay.ms=0 log.segment.delete.delay.ms=20; }

sweep() { # SYSTEM PART VALUE...
  up "$1"
  [ "$2" = batch ] || warm_pages 2048
  if [ "$2" = readers ]; then
    topics "$1" readers 6
    "$here/readers.py" "$1" "$(address "$1")" "${pid[$1]}" "${WARM:-12}" "${SECONDS_EACH:-4}" "${@:3}" | keep
  else
    DATA=$work/data-$1 LIMIT=400 measure "$1" CostSweep "$2" "${WARM:-12}" "${SECONDS_EACH:-4}" "${@:3}" || true
  fi
  drop "$1"
}

prepare
[ $# -gt 0 ] || set -- batch readers connections groups partitions
for part; do
  case $part in
    batch) values=(1 10 100 1000) ;;
    readers) values=(1 50) ;;
    connections) values=(10 500 5000) ;;
    groups) values=(10 100 1000) ;;
    partitions) values=(1 100 1000 10000) ;;
    *) fail "there is no part '$part'" ;;
  esac
  [ -z "${COUNTS:-}" ] || read -ra values <<<"$COUNTS"
  repeat sweep "$part" "${values[@]}"
done
report
