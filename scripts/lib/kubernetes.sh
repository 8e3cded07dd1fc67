# shellcheck shell=bash
# A control plane on loopback, and functions that report on pods as a kubelet would. No container runs.
#
# The script that includes this file sets $root and the folder $work, and ends the processes in $started.
: "${root:?}" "${work:?}"

# require PROGRAM...
require() {
  local tool
  for tool in "$@"; do
    command -v "$tool" >/dev/null || die "$tool is not on the PATH. conda-forge has it; see docs/contributors/testing.md."
  done
}

# start PROGRAM ARGUMENT...
start() {
  "$@" >"$work/$1.log" 2>&1 &
  started="$! $started"
}

# start_api_server [STORE [FLAG...]]: starts kube-apiserver on the store with these URLs, or on an etcd of its own. Sets the variables that name
# the server to kubectl and to a pod.
# shellcheck disable=SC2120 # the arguments are optional
start_api_server() {
  local store=${1:-unix://etcd:1} port token
  # The programs must talk only to each other, whatever cluster or proxy the user has configured.
  unset HTTP_PROXY HTTPS_PROXY ALL_PROXY http_proxy https_proxy all_proxy KUBERNETES_SERVICE_HOST KUBERNETES_SERVICE_PORT KUBERNETES_MASTER
  unset "${!WHATNOT_KUBERNETES_@}" WHATNOT_ADDRESS
  export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache KUBERC=off
  port=$((20000 + RANDOM % 10000))
  while (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do port=$((port + 1)); done
  token=$(openssl rand -hex 16)
  echo "$token,check,check,system:masters" >"$work/tokens"
  [ -f "$work/accounts.key" ] || openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
  cat >"$KUBECONFIG" <<EOF
apiVersion: v1
kind: Config
current-context: check
clusters: [{name: check, cluster: {server: "https://127.0.0.1:$port", certificate-authority: "$work/certs/apiserver.crt"}}]
users: [{name: check, user: {token: "$token"}}]
contexts: [{name: check, context: {cluster: check, user: check}}]
EOF
  cd "$work" || exit # etcd's sockets are files in this folder
  [ -n "${1:-}" ] || start etcd --data-dir etcd --unsafe-no-fsync --listen-client-urls unix://etcd:1 --advertise-client-urls unix://etcd:1 \
    --listen-peer-urls unix://etcd:2 --initial-advertise-peer-urls unix://etcd:2 --initial-cluster default=unix://etcd:2
  start kube-apiserver --etcd-servers="$store" --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port="$port" \
    --endpoint-reconciler-type=none --cert-dir=certs --token-auth-file=tokens --authorization-mode=RBAC --anonymous-auth=false \
    --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key --service-account-issuer="https://127.0.0.1:$port" \
    --service-cluster-ip-range=127.0.1.0/24 --disable-admission-plugins=ServiceAccount "${@:2}"
  await kubectl get --raw /readyz
  export KUBERNETES_SERVICE_HOST=127.0.0.1 KUBERNETES_SERVICE_PORT=$port
}

# deploy NAMESPACE: creates the namespace, and applies the sample of an elastic service to it. The functions below then use it.
deploy() {
  kubectl create namespace "$1"
  kubectl config set-context check --namespace "$1"
  kubectl apply --validate=strict --warnings-as-errors --filename "$root/conf/kubernetes/elastic.yaml"
  kubectl get deployment shop --output 'jsonpath={.spec.template.spec}' >"$work/pod-spec"
  kubectl get deployment shop --output 'jsonpath={.spec.template.metadata.labels}' >"$work/pod-labels"
  printf %s "$1" >"$work/namespace"
  await kubectl auth can-i list pods --as "system:serviceaccount:$1:shop"
} >/dev/null

# create_pod NAME: creates a pod of the Deployment on a machine of its own, and its service account's folder $work/accounts/NAME.
create_pod() {
  local account=$work/accounts/$1
  kubectl create --filename - <<EOF
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "$1", "labels": $(<"$work/pod-labels")},
 "spec": {"nodeName": "machine-$1", $(cut -c2- "$work/pod-spec")}
EOF
  mkdir -p "$account"
  cp "$work/namespace" "$account/namespace"
  cp "$work/certs/apiserver.crt" "$account/ca.crt"
  kubectl create token shop --bound-object-kind Pod --bound-object-name "$1" >"$account/token"
} >/dev/null

# report POD PHASE STATE [MORE]: STATE is that of the pod's container. MORE has further properties of the pod's status.
report() {
  kubectl patch pod "$1" --subresource status --type merge --patch '{"status": {'"${4:-}"' "phase": "'"$2"'",
    "containerStatuses": [{"name": "shop", "image": "shop", "imageID": "", "ready": false, "restartCount": 0, "state": '"$3"'}]}}'
} >/dev/null

# report_running POD ADDRESS
report_running() {
  report "$1" Running '{"running": {"startedAt": "'"$(date -u +%FT%TZ)"'"}}' '"podIP": "'"$2"'", "podIPs": [{"ip": "'"$2"'"}],'
}

# report_ended POD PHASE: the container has ended. In the phase Running, the pod can start it again.
report_ended() {
  report "$1" "$2" '{"terminated": {"exitCode": 137, "finishedAt": "'"$(date -u +%FT%TZ)"'"}}'
}

# remove_pod POD: what a kubelet does when the containers of a deleted pod have ended.
remove_pod() {
  report_ended "$1" Failed
  kubectl delete pod "$1" --grace-period 0 --force --wait=false >/dev/null 2>"$work/last" || die "$(<"$work/last")"
}
