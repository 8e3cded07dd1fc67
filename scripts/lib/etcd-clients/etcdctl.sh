# shellcheck shell=bash
# etcdctl. Its commands lock and elect are the recipes of Go's client.
: "${endpoints:?}" "${work:?}"
IFS=, read -r first second third <<<"$endpoints"
export ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s

ctl() { etcdctl --endpoints "$endpoints" "$@"; }
lines() { grep . | paste -sd' ' -; }
has_keys() { [ "$(ctl get --prefix "$2" -w json | jq '.count // 0')" = "$1" ]; }

# in_background FILE URL ARGUMENT...: sets $pid.
in_background() {
  etcdctl --endpoints "$2" "${@:3}" >"$work/$1" &
  pid=$!
  started="$pid $started"
}

echo 'endpoints and members'
same "$(ctl endpoint health -w json | jq -c 'map(.health)')" '[true,true,true]'
status=$(ctl endpoint status -w json)
same "$(jq 'map(select(.Status.leader == .Status.header.member_id)) | length' <<<"$status")" 1
same "$(jq 'map(.Status.leader) | unique | length' <<<"$status")" 1
lists_all() { [ "$(ctl member list -w json | jq -r '.members[].clientURLs[]' | sort)" = "$(tr , '\n' <<<"$endpoints" | sort)" ]; }
await lists_all
same "$(ctl alarm list)" ''

echo 'keys'
revision=$(etcdctl --endpoints "$first" put /etcdctl/k/a 1 -w fields | awk '/"Revision"/ { print $3 }')
same "$(etcdctl --endpoints "$second" put /etcdctl/k/a 2 --prev-kv | lines)" 'OK /etcdctl/k/a 1'
ctl put /etcdctl/k/b 3
same "$(etcdctl --endpoints "$third" get --prefix /etcdctl/k/ --order DESCEND | lines)" '/etcdctl/k/b 3 /etcdctl/k/a 2'
same "$(ctl get /etcdctl/k/a --rev "$revision" --print-value-only)" 1

echo 'transactions'
transact() { printf '%s\n\n' 'value("/etcdctl/k/a") = "2"' 'put /etcdctl/k/a 4' 'get /etcdctl/k/a' | ctl txn | lines; }
same "$(transact)" 'SUCCESS OK'
same "$(transact)" 'FAILURE /etcdctl/k/a 4'

echo 'a watch from an old revision'
in_background events "$second" watch --prefix /etcdctl/k/a --rev "$revision"
await grep -qx 4 "$work/events"
same "$(ctl del --prefix /etcdctl/k/)" 2
await grep -q DELETE "$work/events"
same "$(lines <"$work/events")" 'PUT /etcdctl/k/a 1 PUT /etcdctl/k/a 2 PUT /etcdctl/k/a 4 DELETE /etcdctl/k/a'

echo 'compaction'
ctl compaction $((revision + 1))
is_refused 'required revision has been compacted' ctl get /etcdctl/k/a --rev "$revision"

echo 'leases'
lease=$(ctl lease grant 600 | cut -d' ' -f2)
ctl put /etcdctl/leased x --lease "$lease"
same "$(ctl lease keep-alive --once "$lease")" "lease $lease keepalived with TTL(600)"
same "$(ctl lease timetolive --keys "$lease" | sed 's/remaining([0-9]*s), //')" "lease $lease granted with TTL(600s), attached keys([/etcdctl/leased])"
ctl lease list | grep -x "$lease"
ctl lease revoke "$lease"
has_keys 0 /etcdctl/leased
is_refused 'requested lease not found' ctl put /etcdctl/leased x --lease "$lease"

echo 'a lock passes on when its holder dies, and its lease ends'
in_background holder "$first" lock --ttl 3 /etcdctl/lock
holder=$pid
await grep -q /etcdctl/lock/ "$work/holder"
in_background waiter "$second" lock --ttl 60 /etcdctl/lock -- etcdctl --endpoints "$third" get --prefix /etcdctl/lock/ --keys-only
await has_keys 2 /etcdctl/lock/
same "$(<"$work/waiter")" ''
kill -KILL "$holder"
await grep -q /etcdctl/lock/ "$work/waiter"
wait "$pid"
same "$(grep -c . "$work/waiter")" 1 # under the lock, the key of the first holder was gone
has_keys 0 /etcdctl/lock/

echo 'an election'
in_background alice "$first" elect /etcdctl/boss alice
alice=$pid
await grep -qx alice "$work/alice"
in_background observer "$third" elect --listen /etcdctl/boss
await grep -qx alice "$work/observer"
in_background bob "$second" elect /etcdctl/boss bob
await has_keys 2 /etcdctl/boss/
same "$(<"$work/bob")" ''
kill -TERM "$alice" # she resigns
await grep -qx bob "$work/bob"
await grep -qx bob "$work/observer"
same "$(grep -v / "$work/observer" | lines)" 'alice bob'
