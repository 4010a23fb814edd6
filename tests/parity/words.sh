# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# The words that a row's steps have beside every command of the machine. Here $ENGINE is keepalived or lvs-agent, $READY
# and $RELOADED are what it logs then.
# shellcheck shell=sh

conf=/etc/keepalived/keepalived.conf

# patiently COMMAND... - until it is true, for 30 s at least.
patiently() {
  patience=150
  until "$@"; do
    patience=$((patience - 1))
    [ $patience -gt 0 ] || return 1
    sleep "$PAUSE"
  done
}

ended() { [ -s /run/ended ]; }
logged() { ended || [ "$(grep -cE "$1" /run/log)" -gt "$2" ]; }

# start [OPTION...] - the engine in the foreground, with its own options; comes back when it serves or has ended.
start() {
  : >/run/ended
  seen=$(grep -cE "$READY" /run/log)
  # shellcheck disable=SC2086 # ENGINE is a program with its first words
  (env --default-signal sh -c 'echo $$ >/run/engine.pid; exec "$@"' sh $ENGINE -n -l -D "$@" >>/run/log 2>&1 </dev/null
    echo $? >/run/ended) &
  patiently logged "$READY" "$seen"
}

# reload - SIGHUP; comes back when the engine says that it is done.
reload() {
  seen=$(grep -cE "$RELOADED" /run/log)
  signal HUP
  patiently logged "$RELOADED" "$seen"
}

# signal NAME - to the engine's first process.
signal() { kill -"$1" "$(cat /run/engine.pid)"; }

# stop [SIGNAL] - and wait for the end.
stop() {
  signal "${1:-TERM}"
  patiently ended
}

# edit SED-SCRIPT - change the engine's file.
edit() { sed -i "$@" "$conf"; }

# become FILE - /run/FILE is the engine's file from now on, and it reloads.
become() {
  cp "/run/$1" "$conf"
  reload
}

# user NAME - make one, with a group of that name.
user() {
  echo "$1:x:990:" >>/etc/group
  echo "$1:x:990:990::/:/bin/sh" >>/etc/passwd
}

# without FILE... - the machine lacks them.
without() { rm -f "$@"; }

# web NAME ADDRESS PORT... - a web server whose every answer is NAME.
web() {
  "$LAB/hosts/web" "$@" >/dev/null 2>&1 </dev/null &
  echo $! >"/run/web-$1"
  patiently curl -s -o /dev/null "http://$2:$3/"
}

# ask URL [TIMES] - who answers how often, on new connections.
ask() {
  for _ in $(seq "${2:-1}"); do curl -s -m 2 "$1" || printf nobody; echo; done | sort | uniq -c | sed 's/^ *//'
}

# children - the engine's processes below the first, the oldest first.
children() { pgrep -P "$(cat /run/engine.pid)"; }

# rival FILE - Debian's keepalived as another router, with /run/FILE. A busy machine must not delay its adverts.
rival() {
  nice -n -20 setsid keepalived -n -l -D -P -f "/run/$1" >>/run/log 2>&1 </dev/null &
  echo $! >/run/rival
}

# mailbox - a mail server on the lan; the director's ledger has the subject of each mail.
mailbox() {
  /usr/bin/python3 -SE "$LAB/../parity/mailbox.py" /run/mails >>/run/log 2>&1 </dev/null &
  echo $! >/run/mailbox
  patiently sh -c 'ss -ltn | grep -q :25'
}

# stop_rival - and wait for its exit.
stop_rival() {
  kill "$(cat /run/rival)"
  patiently has_exited "$(cat /run/rival)"
}

has_exited() { ! grep -qs '^State:.[^Z]' "/proc/$1/status"; }

# start_served ARGUMENT... - a process of /run/served below a parent of its own. /run/served.pids lists them.
start_served() {
  : >/run/served.new
  sh -c '/run/served "$@" & echo $! $$ "$@" >/run/served.new; wait' sh "$@" >/dev/null 2>&1 &
  patiently test -s /run/served.new
  read -r pid _ </run/served.new
  patiently grep -qx served "/proc/$pid/comm"
  cat /run/served.new >>/run/served.pids
}

# end_served [zombie|reaped] - the oldest of them exits; with `zombie` its parent does not reap it.
end_served() {
  read -r pid parent _ </run/served.pids
  sed -i 1d /run/served.pids
  [ "${1:-reaped}" = reaped ] || kill -STOP "$parent"
  kill "$pid"
  patiently has_exited "$pid"
}

# replace_served - a process like the oldest starts, then the oldest exits.
replace_served() {
  read -r _ _ arguments </run/served.pids
  # shellcheck disable=SC2086 # several words
  start_served $arguments
  end_served reaped
}

# count_served QUORUM PGREP-OPTION... - /run/too-few says whether fewer such processes run.
count_served() {
  quorum=$1
  shift
  echo $(($(pgrep -c -r R,S,D "$@") < quorum)) >/run/new
  mv /run/new /run/too-few
}
