#!/usr/bin/env bash
# Creates the JVM's class-data archive: see milena.cli.ClassArchive.
# Only bin/milena calls it.
# Usage: class-archive.sh JARS ARCHIVE CLASS_LIST JAVA [JVM OPTIONS]
# CLASS_LIST is that of the running node, or empty in a build.
set -euo pipefail

jars=$1 archive=$2 list=$3
shift 3
from=$jars copies=

clean_up() {
  exec 2>/dev/null # nobody may read it any more
  # shellcheck disable=SC2046
  kill -KILL $(jobs -pr) || :
  wait
  rm -rf ${list:+"$list"} "$archive.list$$" "$archive.new$$" ${copies:+"$copies"}
}
trap clean_up EXIT

# The node takes precedence over this process for memory and CPU.
{ echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null || :

# The JVM silently leaves out jars whose real path has a space, or anything else that URLs escape.
# So it archives copies, through a link. Afterwards the link leads to the originals.
if [[ $jars == *[!A-Za-z0-9/._+-]* ]]; then
  copies=$(mktemp -d /tmp/milena-XXXXXX)
  mkdir "$copies/lib"
  cp -p "$jars/milena.jar" "$copies"
  cp -p "$jars"/lib/*.jar "$copies/lib"
  from=$archive.jars
  ln -sfn "$copies" "$from"
fi

# A node has not run all the code of a cluster yet, so the build's list completes its own. Ids and
# constant pool indexes (@cp) hold only for the JVM that wrote them, and plugins have other loaders.
{
  [ -z "$list" ] || cat "$list"
  echo
  grep -sv '^@cp ' "$jars/lib/node.classlist" || :
} | awk 'NF && !/ source: /{ sub(/ id: .*/, ""); if (!seen[$0]++) print }' >"$archive.list$$"

# In a build, a low priority would starve the dump beside other work.
${list:+nice -n 19} "$@" -Xshare:dump -Xlog:disable -Xlog:all=error \
  -XX:SharedClassListFile="$archive.list$$" -XX:SharedArchiveFile="$archive.new$$" -jar "$from/milena.jar" &
dump=$!
# The node holds this process's standard input open, and its exit must leave nothing running.
if [ -n "$list" ]; then
  { read -r _ || kill -TERM $$; } <&0 >/dev/null 2>&1 &
fi
wait $dump

[ "$from" = "$jars" ] || ln -sfn "$jars" "$from"
mv -f "$archive.new$$" "$archive"
for old in "${archive%-*}"-*; do
  case $old in "$archive" | "$archive.lock" | "$from") ;; *) rm -f "$old" ;; esac
done
