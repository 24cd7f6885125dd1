#!/usr/bin/env bash
# Stops the nodes that were started from this folder. They get SIGTERM, or the signal in SIGNAL.
set -euo pipefail

home=$(dirname "$(dirname "$(readlink -f "$0")")")
role=
id=
for option; do
  case $option in
    --process-role=*) role=${option#*=} ;;
    --node-id=*) id=${option#*=} ;;
    *)
      echo "Usage: $0 [--process-role=broker|controller] [--node-id=ID]" >&2
      exit 1
      ;;
  esac
done

# has FILE COMMAND NAME PATTERN: whether the setting's value matches; the command overrides the file
has() {
  {
    cat "$1" 2>/dev/null || :
    echo
    echo "${2// --set /$'\n'}"
  } | sed -n "s/^ *$3 *[=:] *//p" | tail -n 1 | grep -Eq "^(.*,)? *$4[[:space:]]*(,.*)?$"
}

found=
while read -r pid command; do
  [[ $command == *" -Dmilena.home=$home "* ]] || continue
  [[ "$command " == *"milena.jar start "* || "$command " == *".Launch start "* ]] || continue
  file=$home/config/server.properties
  if [[ $command == *" --config"[\ =]* ]]; then
    file=${command##* --config?}
    file=${file%% --set*}
  fi
  if [ -n "$id" ] && ! has "$file" "$command" 'node\.id' "$id"; then continue; fi
  if [ -n "$role" ] && ! has "$file" "$command" 'process\.roles' "$role"; then continue; fi
  kill -s "${SIGNAL:-TERM}" "$pid"
  found=1
done < <(ps -A -ww -o pid= -o args=)
if [ -z "$found" ]; then
  echo "No such node runs from $home." >&2
  exit 1
fi
