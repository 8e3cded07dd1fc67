# shellcheck shell=bash
# A cluster with etcd's API for the scripts that try etcd's clients, and faults for it. Source this file after common.sh.
#
# It creates the folder $work. When the script ends, so do the cluster and the processes in $started. The folder stays after a failure.
: "${root:?source common.sh first}"

work=$(mktemp -d "${TMPDIR:-/tmp}/whatnot-etcd.XXXXXX")
started='' killer=''
cluster_dir=$work/cluster
export WHATNOT_CLUSTER_DIR=$cluster_dir
# The programs must talk only to each other, whatever cluster or proxy the user has configured.
unset HTTP_PROXY HTTPS_PROXY ALL_PROXY http_proxy https_proxy all_proxy grpc_proxy "${!ETCD@}" "${!PATRONI@}" "${!WHATNOT_CLIENT_@}"
unset WHATNOT_ENDPOINTS WHATNOT_PROFILE WHATNOT_USER WHATNOT_TOKEN_FILE WHATNOT_SECRET

# end_started: kills the processes in $started. None of them has anything to save.
end_started() {
  local pid
  for pid in $started; do
    kill -KILL "$pid" || true
    wait "$pid" || true
  done 2>/dev/null
  started=''
}

# end_cluster: stops the cluster in $WHATNOT_CLUSTER_DIR, and keeps the logs of its nodes beside that folder.
end_cluster() {
  local log
  for log in "$WHATNOT_CLUSTER_DIR"/*/log; do
    [ ! -f "$log" ] || cp "$log" "$WHATNOT_CLUSTER_DIR-$(basename "$(dirname "$log")").log"
  done
  "$root/scripts/cluster" down
}

finish() {
  local code=$?
  stop_killing || code=1
  end_started
  end_cluster
  if [ $code -eq 0 ]; then rm -rf "$work"; else echo "The logs are in $work" >&2; fi
  exit $code
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

# same ACTUAL EXPECTED
same() {
  [ "$1" = "$2" ] || die "${BASH_SOURCE[1]##*/}, line ${BASH_LINENO[0]}: expected \"$2\", but got \"$1\""
}

# is_refused TEXT COMMAND...: whether the command fails, and says this.
is_refused() {
  local said
  if said=$("${@:2}" 2>&1); then
    echo "This was not refused: ${*:2}" >&2
    return 1
  fi
  [[ $said == *"$1"* ]] || {
    echo "Expected \"$1\", but got: ${said:0:500}" >&2
    return 1
  }
}

# start_cluster: starts three nodes, and sets $endpoints to their URLs.
start_cluster() {
  local url
  "$root/scripts/cluster" up 3 --etcd >"$work/up.log" 2>&1 || die "The cluster did not start: $(<"$work/up.log")"
  endpoints=$("$root/scripts/cluster" etcd-endpoints)
  for url in ${endpoints//,/ }; do
    await curl --silent --show-error --fail --max-time 10 --data '{"key": "AA=="}' "$url/v3/kv/range"
  done
}

# start_etcd NAME SCHEME FLAG...: starts one member of a real etcd on loopback, and sets $etcd_url. It has started when it answers.
start_etcd() {
  local port=$((20000 + RANDOM % 10000))
  while (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do port=$((port + 1)); done
  etcd_url=$2://127.0.0.1:$port
  mkdir "$work/$1"
  (
    cd "$work/$1" || exit # the socket for peers is a file in this folder
    exec etcd --data-dir data --unsafe-no-fsync --heartbeat-interval 20 --election-timeout 200 \
      --listen-client-urls "$etcd_url" --advertise-client-urls "$etcd_url" \
      --listen-peer-urls unix://peer:1 --initial-advertise-peer-urls unix://peer:1 --initial-cluster default=unix://peer:1 "${@:3}"
  ) >"$work/$1.log" 2>&1 &
  started="$! $started"
}

# Prints the leader's name. Fails unless both other nodes follow it, because only then can the cluster lose a node.
leader_of_whole_cluster() {
  "$root/scripts/cluster" status | awk '$3 == "leader" { name = $1; leaders++ } $3 == "follower" { followers++ }
    END { if (leaders != 1 || followers != 2) exit 1; print name }'
}

# start_killing: kills the leader with SIGKILL and restarts it, again and again, until stop_killing.
start_killing() {
  local leader
  : >"$work/killed"
  touch "$work/killing"
  (
    mkdir -p "$work/killer"
    while [ -e "$work/killing" ]; do
      work=$work/killer await leader_of_whole_cluster
      leader=$(<"$work/killer/last")
      "$root/scripts/cluster" kill "$leader"
      echo "$leader" >>"$work/killed"
      sleep 2
      "$root/scripts/cluster" restart "$leader"
      sleep 2
    done
  ) &
  killer=$!
}

# stop_killing: waits until the last killed node runs again. Fails if a node did not come back.
stop_killing() {
  local pid=$killer
  [ -n "$pid" ] || return 0
  killer=''
  rm "$work/killing"
  wait "$pid" || return
  echo "The leader was killed $(grep -c . "$work/killed") times."
  [ -s "$work/killed" ]
}
