# shellcheck shell=bash
# whatnot copy-etcd, from a real etcd. etcdctl compares the two stores.
: "${root:?}" "${endpoints:?}" "${work:?}"
export ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s

start_etcd source http
from=${etcd_url:?}
old() { etcdctl --endpoints "$from" "$@"; }
new() { etcdctl --endpoints "$endpoints" "$@"; }
copy() { "$root/scripts/whatnot" copy-etcd "$@"; }
revision_in() { "$1" get x -w fields | awk '/"Revision"/ { print $3 }'; }
contents_of() { "$1" get --prefix '' -w fields | grep -aE '^"(Key|Value|Lease)"' | cksum; }
post() { curl --silent --show-error --fail --data @- "$from/v3/$1" >/dev/null; }

await old endpoint health
new del --prefix ''
for batch in 1 2 3 4 5 6 7 8 9; do
  jq -n --arg batch "$batch" '{success: [range(128) | {request_put: {key: "/many/\($batch)/\(.)" | @base64, value: tostring | @base64}}]}' | post kv/txn
done
head -c 1500000 /dev/urandom | old put /large
echo '{"ID": "-7", "TTL": 600}' | post lease/grant
echo '{"key": "AA==", "lease": "-7"}' | post kv/put
echo '{"key": "//8=", "value": "AP+A"}' | post kv/put
lease=$(old lease grant 900 | cut -d' ' -f2)
old put leased x --lease "$lease"
revision=$(revision_in old)

echo 'swapped URLs, and a target with keys'
is_refused 'is not a node of Whatnot' copy --from "$endpoints" --to "$from" --replace
new put /extra x
is_refused 'already has keys, such as /extra' copy --from "$from" --to "$endpoints"

echo 'a prefix'
[[ $(copy --from "$from" --to "$endpoints" --prefix /typo/ --keep-revision 2>&1) == *'no keys that start with'* ]] || die "An empty copy gave no warning."
same "$(copy --from "$from" --to "$endpoints" --prefix /many/2/ --output json | jq .keys)" 128
same "$(new get --prefix '' -w json | jq .count)" 129
[ "$(new get /many/2/0 -w fields | awk '/"ModRevision"/ { print $3 }')" -gt "$revision" ] || die "The revision was not raised."
is_refused 'required revision has been compacted' new get /many/2/0 --rev "$revision"

echo 'all keys'
same "$(copy --from "$from" --to "$endpoints" --replace --output json | jq -c '[.revision, .keys, .leases]')" "[$revision,1156,2]"
same "$(contents_of new)" "$(contents_of old)"
same "$(new lease timetolive --keys "$lease" | sed 's/remaining([0-9]*s), //')" "lease $lease granted with TTL(900s), attached keys([leased])"
same "$(revision_in old)" "$revision"
