#!/usr/bin/env bash
# Measures producers alone and beside a consumer that reads old data from disk. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"

old() { # SYSTEM
  up "$1"
  measure "$1" ColdReadLoad fill "${MIB:-4096}"
  WARMING=1 measure "$1" ColdReadLoad alone "${WARM:-15}" 1
  for _ in $(seq "$rounds"); do
    for case in alone beside; do
      "$here/uncache.py" "$work/data-$1" old-
      measure "$1" ColdReadLoad $case 3 "${SECONDS_EACH:-8}"
    done
  done
  drop "$1"
}

prepare
both 1 old
report
