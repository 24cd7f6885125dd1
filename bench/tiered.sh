#!/usr/bin/env bash
# Measures tiered storage in a directory: uploads, remote reads and new replicas. See README.md.
set -euo pipefail
NODES=2 REPLICAS=1
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
read -ra sizes <<<"${COUNTS:-2048 20480}"
read_mib=${MIB:-10240}
segment_mib=${SEGMENT_MIB:-256}

more() { # SYSTEM
  mkdir -p "$work/data-$1/store"
  cat <<P
remote.log.storage.system.enable=true
remote.log.manager.task.interval.ms=200
log.segment.bytes=$((segment_mib << 20))
log.retention.check.interval.ms=200
log.initial.task.delay.ms=0
log.segment.delete.delay.ms=20
replica.fetch.backoff.ms=50
P
  if [ "$1" = kafka ]; then
    cat <<P
remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage
remote.log.metadata.manager.listener.name=PLAINTEXT
rsm.config.dir=$work/data-$1/store
rlmm.config.remote.log.metadata.topic.num.partitions=1
rlmm.config.remote.log.metadata.topic.replication.factor=1
rlmm.config.remote.log.metadata.topic.min.isr=1
P
  else
    echo "milena.tier.store=$work/data-$1/store"
    # A read must not find in the cache what the read before it has loaded.
    [ "$read_mib" -ge 10240 ] || echo "milena.tier.cache.bytes=$(((read_mib << 20) * 2 / 5))"
  fi
}

step() { LIMIT=900 measure "$1" TieredStorageLoad "$segment_mib" "${@:2}"; } # SYSTEM STEP ARGS...

store() { # SYSTEM MIB SECONDS-OF-WARM-UP
  step "$1" fill "$2"
  sync
  step "$1" copy "$2" "$3" "${SECONDS_EACH:-3}"
}

read_stored() { # SYSTEM ROW
  record "$1" "tiered: read $2" \
    "$(python3 -B "$here/stored.py" "$(endpoint "$1" 1)" "${process[$1-1]}" "stored${sizes[-1]}-0" "$read_mib")"
}

part_read() { # SYSTEM
  WARMING=1 read_mib=$((read_mib / 8)) read_stored "$1" warm
  for _ in $(seq "$rounds"); do
    "$here/uncache.py" "$work/data-$1/store"
    read_stored "$1" "from the disk"
  done
}

part_reread() { # SYSTEM: after part_read
  for _ in $(seq "$rounds"); do read_stored "$1" "from the page cache"; done
}

part_replica() { sync; step "$1" replica $((3 * rounds)) "${sizes[@]}"; } # SYSTEM

tiered() { # SYSTEM PART...
  up "$1"
  WARMING=1 SECONDS_EACH=1 store "$1" "$segment_mib" "${WARM:-15}"
  for mib in "${sizes[@]}"; do store "$1" "$mib" 3; done
  for part in "${@:2}"; do "part_$part" "$1"; done
  drop "$1"
}

prepare
[ $# -gt 0 ] || set -- read reread replica
both 1 tiered "$@"
report
