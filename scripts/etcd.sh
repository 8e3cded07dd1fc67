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
