#!/bin/sh
# A pod's preStop hook. Kubernetes stops a pod whatever that costs, so this waits until the cluster
# can spare its node.
set -u
namespace=$1 guard=$2 port=$3 selector=$4 first_id=$5
start=$(date +%s)
end=$((start + $6))
pod=$(hostname)
account=/etc/milena/guard
server=${KUBERNETES_SERVICE_HOST:-}
case $server in *:*) server="[$server]" ;; esac

# get GROUP PATH [QUERY]: sets $reply to an object of this namespace, as JSON with one field per
# line. A failure sets $rejected to the HTTP status, unless a retry could succeed.
get() {
  rejected=401
  [ -s $account/token ] || return
  rejected=
  reply=$(wget -qSO- -t 1 -T 5 --no-proxy --ca-certificate=$account/ca.crt --header="Authorization: Bearer $(cat $account/token)" \
    "https://$server:$KUBERNETES_SERVICE_PORT/$1/namespaces/$namespace$2?pretty=true&${3:-}" 2>&1) && return
  rejected=$(printf %s "$reply" | sed -n '1s/^ *HTTP[^ ]* \(40[134]\).*/\1/p')
  return 1
}

# Reads pods, and prints the node ids of those that restart before this one. A deletion's time has
# whole seconds, so the names break ties.
ahead() {
  awk -F '"' '$2 == "name" { name = $4 } $2 == "deletionTimestamp" { print $4, name }' | sort |
    awk -F - -v own=" $pod\$" -v count="$count" -v first="$first_id" \
      '$0 ~ own { exit } $NF < count { printf "%s%d", comma, first + $NF; comma = "," }'
}

say() {
  [ "$1" = "$said" ] || echo "$1" >/proc/1/fd/1
  said=$1
}

# Whether the guard's name resolves to any pod. A hung node still accepts the connection.
is_guard_reachable() {
  LC_ALL=C wget -O- -t 1 -T 2 --no-proxy "http://$guard.$namespace.svc:$port/health/live" 2>&1 | grep -q ' connected\.$'
}

# Whether the API server is expected back. One that has never responded may be blocked for this pod.
is_outage() {
  [ -z "$rejected" ] && { [ -n "$query" ] || [ "$now" -lt $((start + 120)) ]; }
}

said=
query=
guard_seen=$start
was_spare=
while sleep 2 && now=$(date +%s) && [ "$now" -lt "$end" ]; do
  # The guard's deletion ends the wait. A pod without access to the API server learns it from DNS.
  if get api/v1 "/services/$guard" || is_outage || is_guard_reachable; then
    guard_seen=$now
  fi
  if [ "$rejected" = 404 ] || [ "$now" -ge $((guard_seen + 30)) ]; then
    break
  fi

  # Without a response, the last query holds.
  if get apis/apps/v1 "/statefulsets/${pod%-*}" && owner=$reply && get api/v1 /pods "labelSelector=$selector"; then
    count=$(printf %s "$owner" | sed -n 's/^ *"replicas": \([0-9][0-9]*\).*/\1/p' | head -n 1)
    query=permanently=true
    [ "${pod##*-}" -ge "$count" ] || query=without=$(printf %s "$reply" | ahead)
    if [ "$count" = 0 ] || { get api/v1 '' && printf %s "$reply" | grep -q '"phase": "Terminating"'; }; then
      break
    fi
  elif [ -z "$query" ] && is_outage; then
    say "Not stopping yet: the API server does not respond"
    continue
  fi

  why=$(wget -qO- -t 2 -T 10 --no-proxy --content-on-error "http://127.0.0.1:$port/health/stoppable?$query")
  if [ "${why#no: }" != "$why" ]; then
    say "Not stopping yet: ${why#no: }"
    was_spare=
  elif [ -z "$query" ]; then
    say "This pod can't read its StatefulSet, so it assumes that it restarts alone."
    break
  elif [ -z "$was_spare" ]; then
    # A pod may have overtaken this one while it was blocked, and shows as down only after a moment.
    was_spare=true
    sleep 3
  else
    exit 0
  fi
done
# Pods that can't see each other's deletion must all have asked before the first one stops.
sleep 3
