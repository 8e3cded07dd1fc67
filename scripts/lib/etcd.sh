# shellcheck shell=bash
# Finds or fetches etcd 3.5 and its etcdctl. Source this file after common.sh, and call ensure_etcd.
: "${root:?source common.sh first}"

# Debian 12 has only etcd 3.4, whose watches lose events. The programs of this newer release also run there.
etcd_debian_release=${WHATNOT_ETCD_DEBIAN_RELEASE:-trixie}

# Whether the first etcd and the first etcdctl on the PATH have the version 3.5.
has_etcd() {
  [[ $(etcd --version 2>/dev/null) == 'etcd Version: 3.5.'* && $(etcdctl version 2>/dev/null) == 'etcdctl version: 3.5.'* ]]
}

# Afterwards, etcd and etcdctl on the PATH have the version 3.5. If they are missing, the first call fetches them into target/.
ensure_etcd() {
  local folder=$root/target/etcd/$etcd_debian_release
  ! has_etcd || return 0
  mkdir -p "$root/target/etcd"
  # Systems without flock (macOS) don't wait.
  (
    ! command -v flock >/dev/null || flock 9
    [ -d "$folder" ] || fetch_etcd "$folder"
  ) 9>"$folder.lock" >&2 || return
  export PATH=$folder:$PATH
  has_etcd || die "The programs in $folder don't run here, or are not etcd 3.5. Put etcd and etcdctl 3.5 on the PATH."
}

# fetch_etcd FOLDER: unpacks the programs from the Debian mirror that apt uses here. Needs no root, and changes nothing outside target/.
fetch_etcd() {
  local folder=$1 apt=$1.apt keyring=/usr/share/keyrings/debian-archive-keyring.gpg mirror options package
  # shellcheck disable=SC2016 # apt fills these in
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI) $(RELEASE)' 2>/dev/null |
    awk '!found && $2 ~ /^(bookworm|trixie|forky|sid|oldstable|stable|testing|unstable)$/ && $1 ~ /\/debian\/?$/ { print $1; found = 1 }') || true
  [[ -n $mirror && -f $keyring ]] ||
    die "etcd and etcdctl 3.5 are not on the PATH, and only on Debian can this script fetch them. Install them, and put them on the PATH."
  echo "Fetching etcd from Debian's release $etcd_debian_release into $folder. This happens only once ..."
  rm -rf "$apt"
  mkdir -p "$apt"/{lists/partial,cache,no-parts}
  echo "deb [signed-by=$keyring] $mirror $etcd_debian_release main" >"$apt/sources.list"
  options=(-qq -o "Dir::Etc::SourceList=$apt/sources.list" -o "Dir::Etc::SourceParts=$apt/no-parts" -o "Dir::State::Lists=$apt/lists"
    -o "Dir::Cache=$apt/cache" -o Dir::State::Status=/dev/null -o Acquire::Languages=none)
  (cd "$apt" && apt-get "${options[@]}" --error-on=any update && apt-get "${options[@]}" download etcd-server etcd-client) >"$folder.log" 2>&1 ||
    die "apt could not fetch etcd from $mirror. Try again, or put etcd and etcdctl 3.5 on the PATH. It said: $(<"$folder.log")"
  for package in "$apt"/*.deb; do
    dpkg-deb -x "$package" "$apt/unpacked" || return
  done
  mv "$apt/unpacked/usr/bin" "$folder" && rm -rf "$apt" "$folder.log"
}

# The processes that start_etcd has started.
etcd_pids=()

# start_etcd MEMBERS FOLDER [FLAG...]: starts a new cluster on loopback, and waits until it works. Sets $etcd_urls to its URLs, separated by commas.
start_etcd() {
  local members=$1 folder=$2 host=${WHATNOT_CLUSTER_HOST:-127.0.0.1} bare port urls=() peers='' i deadline=$((SECONDS + 120))
  shift 2
  bare=${host#'['}
  # Above the ports of scripts/cluster, and below those of outgoing connections.
  port=$((30000 + RANDOM % 2500))
  while [ ${#urls[@]} -lt $((2 * members)) ]; do
    port=$((port + 1))
    (exec 3<>"/dev/tcp/${bare%']'}/$port") 2>/dev/null || urls+=("http://$host:$port")
  done
  for ((i = 0; i < members; i++)); do
    peers+=,e$i=${urls[members + i]}
  done
  # etcd refuses a flag that a variable also sets, and its members must not talk through a proxy.
  unset "${!ETCD_@}" "${!ETCDCTL_@}" HTTP_PROXY HTTPS_PROXY ALL_PROXY http_proxy https_proxy all_proxy
  mkdir -p "$folder"
  for ((i = 0; i < members; i++)); do
    etcd --name "e$i" --data-dir "$folder/e$i" --initial-cluster "${peers#,}" --log-level error \
      --listen-client-urls "${urls[i]}" --advertise-client-urls "${urls[i]}" \
      --listen-peer-urls "${urls[members + i]}" --initial-advertise-peer-urls "${urls[members + i]}" "$@" >"$folder/e$i.log" 2>&1 &
    etcd_pids+=($!)
  done
  etcd_urls=$(IFS=, && echo "${urls[*]:0:members}")
  until etcdctl --endpoints "$etcd_urls" endpoint health >/dev/null 2>&1; do
    if [ $SECONDS -ge $deadline ] || ! kill -0 "${etcd_pids[@]}" 2>/dev/null; then
      die "etcd has not started. The end of its log: $(tail -n 5 "$folder"/e*.log)"
    fi
    sleep 0.1
  done
}

stop_etcd() {
  if [ ${#etcd_pids[@]} -gt 0 ]; then
    kill -KILL "${etcd_pids[@]}" 2>/dev/null || true
    wait "${etcd_pids[@]}" 2>/dev/null || true
  fi
  etcd_pids=()
}
