#!/bin/sh
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes and ends hosts that are namespaces: own network, host name, and files below /etc, /var/lib and /usr/local.
# usage: hosts.sh up FOLDER NAME=ADDRESS/LENGTH... | hosts.sh down FOLDER
# The switch between them is a bridge in a network namespace of its own. FOLDER/NAME/python3 enters a host.
# Linux gives the numbers of ended processes and namespaces to new ones. So a stored number only says where to look: a process
# must prove that it belongs to a host, or we would enter or kill an unrelated container as root.
# The scripts in single quotes are expanded by the shells that run them.
# shellcheck disable=SC2016,SC3013
set -eu
command=$1
folder=$(realpath -m "$2")
shift 2

SWITCH='ip link add br0 type bridge forward_delay 0
  ip link set br0 up'
HOST='mount -t tmpfs tmpfs "$1/files"
  for part in etc var/lib usr/local; do
    mkdir -p "$1/files/$part/up" "$1/files/$part/work"
    mount -t overlay overlay -o "lowerdir=/$part,upperdir=$1/files/$part/up,workdir=$1/files/$part/work" "/$part"
  done
  mount -t tmpfs tmpfs /run
  mount -t sysfs sysfs /sys
  hostname "$0"
  ip link set lo up'
# A working directory in /proc stays with its process, even if the id is used again between the test and nsenter.
PYTHON='#!/bin/sh
host=$(dirname "$(realpath "$0")")
if cd "/proc/$(cat "$host/pid")" 2>/dev/null && [ fd/1 -ef "$host/log" ]; then
  exec nsenter --mount=ns/mnt --net=ns/net --uts=ns/uts --ipc=ns/ipc -- /usr/bin/python3 "$@"
fi
echo "$host: this host has ended, as it does after an hour. Run molecule destroy, then molecule create." >&2
exit 1'

# belongs_to /proc/PID HOST: whether the process writes the host's log, or sees the files that are mounted only in the host.
belongs_to() {
  [ "$1/fd/1" -ef "$2/log" ] && return
  [ "$1/root$2/log" -ef "$2/log" ] && [ -d "$1/root$2/files/etc" ] && [ ! -d "$2/files/etc" ]
}

# Opens the host's network namespace as descriptor 9, which reserves its number. Fails if the host has no process left.
open_network() {
  for process in /proc/[0-9]*; do
    belongs_to "$process" "$1" || continue
    { command exec 9<"$process/ns/net"; } 2>/dev/null || continue
    [ ! /proc/self/fd/9 -ef /proc/self/ns/net ] || continue
    [ "$(readlink /proc/self/fd/9)" != "$(cat "$1/space")" ] || return 0
  done
  return 1
}

# Kills all processes in that namespace, including daemons that left their session and children that they start meanwhile.
kill_processes() {
  for _ in $(seq 100); do
    found=
    for process in /proc/[0-9]*; do
      [ "$process/ns/net" -ef /proc/self/fd/9 ] || continue
      found=${process#/proc/}
      kill -KILL "$found" 2>/dev/null || true
    done
    [ -n "$found" ] || return 0
    sleep 0.1
  done
  echo "$1: process $found does not end. Run molecule destroy again when it has." >&2
  exit 1
}

down() {
  for space in "$folder"/*/space; do
    [ -s "$space" ] || continue
    host=$(dirname "$space")
    if open_network "$host"; then
      kill_processes "$host"
    fi
    exec 9<&-
    rm -rf "$host"
    echo "ended $(basename "$host")"
  done
}

# keep NAME SCRIPT: a process in namespaces of its own that has run the script and stays; its id in FOLDER/NAME/pid.
keep() {
  mkdir -p "$folder/$1/files"
  rm -f "$folder/$1/pid"
  setsid unshare --net --mount --uts --ipc --propagation private \
    sh -ec "$2"'
      readlink /proc/self/ns/net >"$1/space"
      echo $$ >"$1/new"; mv "$1/new" "$1/pid"; exec sleep 3600' "$1" "$folder/$1" \
    >"$folder/$1/log" 2>&1 </dev/null &
  for _ in $(seq 100); do
    [ -e "$folder/$1/pid" ] && return
    sleep 0.1
  done
  cat "$folder/$1/log" >&2
  exit 1
}

up() {
  down
  keep switch "$SWITCH"
  switch=$(cat "$folder/switch/pid")
  for host; do
    name=${host%%=*}
    keep "$name" "$HOST"
    pid=$(cat "$folder/$name/pid")
    nsenter --target "$switch" --net ip link add "v-$name" type veth peer name eth0 netns "$pid"
    nsenter --target "$switch" --net ip link set "v-$name" master br0 up
    nsenter --target "$pid" --net ip link set eth0 up
    nsenter --target "$pid" --net ip address add "${host#*=}" dev eth0
    # The inventory uses python3, because a `python` that version 1.1.0 has left enters whichever process has the id.
    echo "$PYTHON" >"$folder/$name/python3"
    chmod 755 "$folder/$name/python3"
    ln -sf python3 "$folder/$name/python"
  done
}

"$command" "$@"
