#!/usr/bin/env bash
# Measures how long broker failures interrupt clients. See README.md.
set -euo pipefail
HEAP=${HEAP:-512m}
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
bridge=mlnf
net=10.212.${FAILOVER_NET:-7}

# Each node has a network namespace. ARP entries are static, so a network partition drops packets
# silently, without "host unreachable" errors.

hardware() { printf '02:00:00:00:02:%02x' "$1"; }
inside() { local node=$1; shift; ip netns exec "$bridge-$node" "$@"; }

plug() {
  ip link add $bridge type bridge
  ip link set $bridge address "$(hardware 0)" up
  ip addr add "$net.10/24" dev $bridge
  local node other
  for node in 1 2 3; do
    ip netns add $bridge-$node
    ip link add $bridge$node type veth peer name eth0 netns $bridge-$node
    ip link set $bridge$node master $bridge up
    inside $node ip link set lo up
    inside $node ip link set eth0 address "$(hardware $node)" up
    inside $node ip addr add "$net.1$node/24" dev eth0
    ip neigh replace "$net.1$node" lladdr "$(hardware $node)" nud permanent dev $bridge
  done
  for node in 1 2 3; do
    for other in 0 1 2 3; do
      [ $node = $other ] || inside $node \
        ip neigh replace "$net.1$other" lladdr "$(hardware $other)" nud permanent dev eth0
    done
  done
}

unplug() {
  local node
  for node in 1 2 3; do
    ip netns del $bridge-$node 2>/dev/null || true
    ip link del $bridge$node 2>/dev/null || true # the kernel may keep it for a while otherwise
  done
  ip link del $bridge 2>/dev/null || true
}

restart() { # SYSTEM FAULT NODE...: kills these nodes under load, and starts them again at once
  local began fields
  [ -n "${BUSY_PID:-}" ] || coproc BUSY { LIMIT=3600 program RestartUnderLoad "$(address "$1")" "${SECONDS_EACH:-5}"; }
  echo work >&"${BUSY[1]}"
  read -r _ <&"${BUSY[0]}"
  stop KILL "$1" "${@:3}"
  began=$(now)
  launch "$1" "${@:3}"
  echo "$began" >&"${BUSY[1]}"
  read -r fields <&"${BUSY[0]}"
  record "$1" "$2" "$fields"
}

end_load() {
  [ -n "${BUSY_PID:-}" ] || return 0
  local input=${BUSY[1]} busy=$BUSY_PID
  exec {input}>&-
  wait "$busy"
}

strike() { # SYSTEM FAULT: a run that fails has no row, and the others go on
  local fields victim
  fields=$(program FailoverTime "$(address "$1")" "${pid[$1]}" $bridge "$2") || return 0
  record "$1" "$2" "$fields"
  if [[ $2 = kill-* || $2 = term-* ]]; then
    victim=${fields##*:}
    stop KILL "$1" "$victim"
    launch "$1" "$victim"
  fi
}

cluster() { # SYSTEM FAULT...
  up "$1"
  [[ $* != *kill-@(all|most)* ]] || topics "$1" busy 12
  for fault in "${@:2}"; do
    for _ in $(seq "$rounds"); do
      case $fault in
        kill-all) restart "$1" "$fault" 1 2 3 ;;
        kill-most) restart "$1" "$fault" 1 2 ;;
        *) end_load; strike "$1" "$fault" ;;
      esac
    done
  done
  end_load
  drop "$1"
}

prepare
nodes=3
host() { echo "$net.1$1"; }
run_as() { exec ip netns exec "$bridge-$1" "${@:2}"; }
trap 'clean_up; unplug' EXIT
unplug
plug
# The faults that end no process come first, so that they meet no node that has just started.
[ $# -gt 0 ] || set -- stop-follower stop-leader cut-leader term-leader kill-leader kill-controller kill-most kill-all
both 1 cluster "$@"
report
