#!/bin/sh
# A pod's preStop hook. Kubernetes stops a pod whatever that costs, so this waits until the cluster
# can spare its node.
set -u
namespace=$1 guard=$2 port=$3 selector=$4 first_id=$5
end=$(($(date +%s) + $6))
pod=$(hostname)
account=/etc/milena/guard
server=${KUBERNETES_SERVICE_HOST:-}
case $server in *:*) server="[$server]" ;; esac

# get GROUP PATH [QUERY]: an object of this namespace, as JSON with one field per line
get() {
  [ -s $account/token ] &&
    wget -qO- -t 1 -T 5 --no-proxy --ca-certificate=$account/ca.crt --header="Authorization: Bearer $(cat $account/token)" \
      "https://$server:$KUBERNETES_SERVICE_PORT/$1/namespaces/$namespace$2?pretty=true&${3:-}"
}

# Reads pods, and prints the node ids of those that restart before this one. A deletion's time has
# whole seconds, so the names break ties.
ahead() {
  awk -F '"' '$2 == "name" { name = $4 } $2 == "deletionTimestamp" { print $4, name }' | sort |
    awk -F - -v own=" $pod\$" -v count="$count" -v first="$first_id" \
      '$0 ~ own { exit } $NF < count { printf "%s%d", comma, first + $NF; comma = "," }'
}

query=
said=
while sleep 2 && [ "$(date +%s)" -lt "$end" ]; do
  # The guard's deletion ends the wait. An outage of only the API server or DNS must not.
  get api/v1 "/services/$guard" >/dev/null || nc -z -w 2 "$guard.$namespace.svc" "$port" 2>/dev/null || break
  # Without an answer, the last one holds.
  if owner=$(get apis/apps/v1 "/statefulsets/${pod%-*}") && pods=$(get api/v1 /pods "labelSelector=$selector"); then
    count=$(printf %s "$owner" | sed -n 's/^ *"replicas": \([0-9][0-9]*\).*/\1/p' | head -n 1)
    if [ "$count" = 0 ] || get api/v1 '' | grep -q '"phase": "Terminating"'; then
      break
    elif [ "${pod##*-}" -ge "$count" ]; then
      query=permanently=true
    else
      query=without=$(printf %s "$pods" | ahead)
    fi
  fi
  why=$(wget -qO- -t 2 -T 10 --no-proxy --content-on-error "http://127.0.0.1:$port/health/stoppable?$query")
  [ "${why#no: }" != "$why" ] || break
  [ "$why" = "$said" ] || echo "Not stopping yet: ${why#no: }" >/proc/1/fd/1
  said=$why
done
# Pods that can't see each other's deletion must all have asked before the first one stops.
sleep 3
