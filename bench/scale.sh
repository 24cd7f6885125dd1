#!/usr/bin/env bash
# Measures one node with many members, ids, groups or long names in a small heap. See README.md.
set -euo pipefail
HEAP=${HEAP:-512m}
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
out=$work/scale.jsonl

# Thousands connect at once, and a connection that finds the queue full waits for a second.
more() { echo socket.listen.backlog.size=4096; }

counts() { # PART: a fifth, and the whole
  case $1 in
    members) echo "${COUNTS:-1000 5000}" ;;
    ids) echo "${COUNTS:-20000 100000}" ;;
    groups) echo "${COUNTS:-2000 10000}" ;;
    names) echo "${COUNTS:-400 2000}" ;;
    *) echo "there is no part '$1'" >&2 && exit 1 ;;
  esac
}

prepare
[ $# -gt 0 ] || set -- members ids groups names
for part; do
  list=$(counts "$part")
  for count in $list; do
    for system in ${SYSTEMS:-kafka milena}; do
      forget "$out" "\"system\":\"$system\",\"row\":\"$count $part\""
      up "$system"
      client Scale "$system" "$(address "$system")" "${pid[$system]}" "$part" "$count" |
        tee -a "$out" || echo "$system: no result for $count $part, see $work/clients.log"
      drop "$system"
    done
  done
done
