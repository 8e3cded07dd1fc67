# shellcheck shell=bash
# whatnot copy-etcd with TLS and users on both sides. Each side has its own authority.
: "${root:?}" "${work:?}"
export ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s
export WHATNOT_CLUSTER_DIR=$work/secure
trap 'end_started; end_cluster' EXIT
whatnot=$root/scripts/whatnot ours=$work/secure/certs theirs=$work/etcd-certs

"$root/scripts/cluster" up 1 --secure --etcd
to=$("$root/scripts/cluster" etcd-endpoints)

# certify NAME SUBJECT OPTION...
certify() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -keyout "$theirs/$1.key" -out "$theirs/$1.pem" -subj "${@:2}"
}
mkdir "$theirs"
certify ca /CN=authority
signed=(-CA "$theirs/ca.pem" -CAkey "$theirs/ca.key" -addext basicConstraints=CA:FALSE)
certify node /CN=node "${signed[@]}" -addext subjectAltName=IP:127.0.0.1
certify named /CN=named "${signed[@]}"
certify plain /O=check "${signed[@]}" # an etcd with users refuses a certificate with a common name over JSON
start_etcd secure-source https --cert-file "$theirs/node.pem" --key-file "$theirs/node.key" --trusted-ca-file "$theirs/ca.pem" \
  --client-cert-auth --bcrypt-cost 4
from=${etcd_url:?}
old() { etcdctl --endpoints "$from" --cacert "$theirs/ca.pem" --cert "$theirs/named.pem" --key "$theirs/named.key" "$@"; }
await old endpoint health
old put /shop/leased 1 --lease "$(old lease grant 600 | cut -d' ' -f2)"
old put /secret 2
old user add root:root-password
old user add 'reader:pass "word"'
old role add reader
old role grant-permission reader --prefix read /shop/
old user grant-role reader reader
old auth enable
printf '\xef\xbb\xbfpass "word" \r\n' >"$work/reader-password"

# copy CERTIFICATE ARGUMENT...
copy() {
  "$whatnot" copy-etcd --from "$from" --to "$to" --from-ca "$theirs/ca.pem" --from-cert "$theirs/$1.pem" --from-key "$theirs/$1.key" "${@:2}"
}
reader=(--from-user reader --from-password-file "$work/reader-password")

echo 'errors name the way out'
is_refused '--from-ca, --from-cert and --from-key' "$whatnot" copy-etcd --from "$from" --to "$to"
is_refused '--from-ca, --from-cert and --from-key' "$whatnot" copy-etcd --from "$from" --to "$to" --from-ca "$theirs/ca.pem"
is_refused 'Log in with --from-user' copy plain
is_refused 'without a common name' copy named "${reader[@]}"
is_refused 'choose fewer with --prefix' copy plain "${reader[@]}"

echo 'a user of etcd who may only read, and the certificate of our administrator'
same "$(copy plain "${reader[@]}" --prefix /shop/ --output json | jq -c '[.keys, .leases]')" '[1,1]'

echo 'passwords on both sides'
echo a-long-password >"$work/mover-password"
"$whatnot" role allow mover read,write,delete / --namespace etcd
"$whatnot" grant mover mover
"$whatnot" user password mover --from "$work/mover-password"
WHATNOT_CLIENT_CA=$ours/ca.pem WHATNOT_FROM_PASSWORD=root-password \
  copy plain --from-user root --replace --user mover --password-file "$work/mover-password"
same "$(etcdctl --endpoints "$to" --cacert "$ours/ca.pem" --user mover:a-long-password get --prefix / | paste -sd' ' -)" '/secret 2 /shop/leased 1'
