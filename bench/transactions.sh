#!/usr/bin/env bash
# Measures transactions on one node of each system. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"

prepare
both 1 up
WARMING=1 both 0 measure TransactionLoad 1
repeat measure TransactionLoad "${SECONDS_EACH:-5}"
report
