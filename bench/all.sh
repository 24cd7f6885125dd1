#!/usr/bin/env bash
# Makes every row and one report: all.sh [SCRIPT[:PART,...]]... See README.md.
set -euo pipefail
here=$(dirname "$0")
[ $# -gt 0 ] ||
  set -- run transactions secure three sweep sweep-three mixed olddata tiered scale failover streams bykey testkit

failed=()
for each; do
  IFS=:, read -ra words <<<"$each"
  began=$SECONDS
  case ${words[0]} in
    sweep-three) NODES=3 "$here/sweep.sh" batch ;;
    *) "$here/${words[0]}.sh" "${words[@]:1}" ;;
  esac || failed+=("$each")
  echo "$each took $((SECONDS - began)) s."
done
[ ${#failed[@]} = 0 ] || { echo "Failed: ${failed[*]}" >&2 && exit 1; }
