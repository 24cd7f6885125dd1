#!/usr/bin/env bash
# Measures how long writes pause while one broker is half broken.
# Usage: half-broken.sh [FAULT[:controller][:stock][:five]]... See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
# In namespaces of its own, the script leaves no interface or mount behind, but can download nothing.
if [ -z "${IS_UNSHARED:-}" ]; then
  prepare
  IS_UNSHARED=1 exec unshare --net --mount "$0" "$@"
fi
heap=384m
readonly seconds=${SECONDS_EACH:-60} nodes_max=8
readonly faults=(crash freeze disk-full disk-hung disk-slow stutter lossy link deaf isolated)

host() { echo "10.9.0.$1"; }
endpoint() { echo "$(host "$2"):$((9092 + ${3:-0}))"; }
run_as() {
  _JAVA_OPTIONS="-XX:-UseG1GC -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms64m" exec ip netns exec "node$1" "${@:2}"
}

make_network() {
  local node
  mkdir -p /run/netns
  mount -t tmpfs none /run/netns
  ip link set lo up
  ip link add hub up type bridge
  ip address add "$(host 254)/24" dev hub
  for node in $(seq $nodes_max); do
    ip netns add "node$node"
    ip link add "port$node" up master hub type veth peer name eth0 netns "node$node"
    ip -n "node$node" address add "$(host "$node")/24" dev eth0
    ip -n "node$node" link set eth0 up
    ip -n "node$node" link set lo up
  done
}

# The nodes after the brokers are dedicated controllers.
more() { # SYSTEM NODE
  local voter
  echo log.cleaner.dedupe.buffer.size=8388608
  ((brokers < nodes)) || return 0
  if (($2 <= brokers)); then
    printf '%s\n' process.roles=broker "listeners=PLAINTEXT://$(endpoint "$1" "$2")"
  else
    printf '%s\n' process.roles=controller "listeners=CONTROLLER://$(endpoint "$1" "$2" 1)"
  fi
  echo "controller.quorum.voters=$(
    for voter in $(seq $((brokers + 1)) "$nodes"); do echo "$voter@$(endpoint "$1" "$voter" 1)"; done | paste -sd,
  )"
}

make_disk() { # DIRECTORY: moves it to a file system of its own
  mkdir -p "$1"
  mkfs.ext4 -q -m 0 -d "$1" "$1.image" 2G >/dev/null
  mount -o loop "$1.image" "$1"
  rmdir "$1/lost+found"
}

# The bridge drops the packets, so that no sender's kernel sees an error.
drop_packets() { # MATCH...: in the syntax of nftables
  local hook match
  for hook in forward input output; do
    nft "table bridge fault { chain on_$hook { type filter hook $hook priority 0; }; }"
    for match in "$@"; do nft "add rule bridge fault on_$hook $match drop"; done
  done
}
cut_off() { drop_packets "ip saddr $1 ip daddr $2" "ip saddr $2 ip daddr $1"; } # ADDRESS ADDRESSES

repeat_until() { # END SECONDS-ON SECONDS-OFF, with the functions on and off
  while ((SECONDS < $1)); do on && sleep "$2" && off && sleep "$3"; done
}

# shellcheck disable=SC2317 # repeat_until calls the inner functions
inject() { # FAULT VICTIM PID DISK OTHER-BROKER
  local end=$((SECONDS + seconds)) pid=$3 disk=$4 address
  address=$(host "$2")
  case $1 in
    crash) kill -KILL "$pid" ;;
    freeze) kill -STOP "$pid" ;;
    disk-full) fallocate -l "$(df -B1 --output=avail "$disk" | tail -1)" "$disk/filler" 2>/dev/null || true ;;
    disk-hung) fsfreeze -f "$disk" ;;
    disk-slow)
      on() { fsfreeze -f "$disk"; }
      off() { fsfreeze -u "$disk"; }
      repeat_until $end 1.5 0.2
      ;;
    stutter)
      on() { kill -STOP "$pid"; }
      off() { kill -CONT "$pid"; }
      repeat_until $end 2 0.5
      ;;
    lossy) drop_packets "ip "{s,d}"addr $address numgen random mod 10 < 3" ;;
    link) cut_off "$address" "$(host "$5")" ;;
    deaf) drop_packets "ip daddr $address tcp dport 9092-9093" "ip saddr $address tcp sport 9092-9093" ;;
    isolated) cut_off "$address" "$(host 1)-$(host $nodes_max)" ;;
    *) fail "The faults are: ${faults[*]}" ;;
  esac
  ((SECONDS >= end)) || sleep $((end - SECONDS))
}

repair() { # VICTIM PID DISK
  nft flush ruleset
  fsfreeze -u "$3" 2>/dev/null || true
  rm -f "$3/filler"
  kill -CONT "$2" 2>/dev/null || true
}

run_case() { # SYSTEM CASE
  local brokers=3 nodes=3 REPLICAS=3 producer=impatient node all controller victim other result
  [[ $2 != *:five* ]] || brokers=5 nodes=$nodes_max
  [[ $2 != *:stock* ]] || producer=stock
  mapfile -t all < <(seq "$nodes")
  wipe "$1"
  for node in "${all[@]}"; do make_disk "$work/data-$1/$node"; done
  launch "$1" "${all[@]}"
  coproc LOAD { LIMIT=$((seconds + 420)) program WritePauses "$(nodes=$brokers address "$1")" $brokers $producer; }
  local from_load=${LOAD[0]} to_load=${LOAD[1]}
  read -r controller <&"$from_load"
  victim=$((controller % brokers + 1))
  other=$((victim % brokers + 1))
  [[ $2 != *:controller* ]] || victim=$controller
  broken=("$victim" "${process[$1-$victim]}" "$work/data-$1/$victim")
  echo >&"$to_load"
  inject "${2%%:*}" "${broken[@]}" $other
  echo >&"$to_load"
  repair "${broken[@]}"
  read -r result <&"$from_load"
  wait
  stop KILL "$1" "${all[@]}"
  for node in "${all[@]}"; do umount "$work/data-$1/$node"; done
  nodes=1 record "$1" "$2" "$result"
}

# A process can't end while it waits for a frozen file system.
end_all() {
  [ ${#broken[@]} = 0 ] || repair "${broken[@]}"
  for each in "${!process[@]}"; do stop KILL "${each%-*}" "${each##*-}"; done
  umount -q "$work"/data-*/? || true
  clean_up
}

broken=()
make_network
trap end_all EXIT
cases=("$@")
[ $# != 0 ] || cases=("${faults[@]}" "${faults[@]/%/:controller}" {stutter,disk-hung,isolated}:{stock,five})
round=1
for each in "${cases[@]}"; do both $((round++)) run_case "$each"; done
