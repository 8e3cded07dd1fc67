# shellcheck shell=bash
# Finds, installs or fetches the programs that scripts/checks/etcd-clients needs.
: "${root:?}" "${scenarios:?}"

python=/usr/bin/python3 # Debian's packages are only for Debian's Python
fetched=$root/target/etcd-clients

has_module() {
  "$python" -c 'import importlib.util, sys; sys.exit(not importlib.util.find_spec(sys.argv[1]))' "$1" 2>/dev/null
}

# The folder with the newest PostgreSQL; empty if there is none.
postgres_folder() {
  { compgen -G '/usr/lib/postgresql/*/bin/initdb' || true; } | sort -V | sed -n '$s,/initdb,,p'
}

# missing_packages CLIENT
missing_packages() {
  command -v curl >/dev/null || echo curl
  case $1 in
    etcdctl | copy | secure-copy) command -v jq >/dev/null || echo jq ;;
    npm-etcd3) command -v npm >/dev/null || echo npm ;;
    python3-*) has_module "${1#python3-}" || echo "$1" ;;
    patroni)
      has_module patroni || echo patroni
      has_module etcd || echo python3-etcd
      [ -n "$(postgres_folder)" ] || echo postgresql
      ;;
  esac
  [ "$1" != secure-copy ] || command -v openssl >/dev/null || echo openssl
}

# ensure_packages INSTALL CLIENT...: unless INSTALL is empty, installs what is missing.
ensure_packages() {
  local client packages
  packages=$(for client in "${@:2}"; do missing_packages "$client"; done | sort -u | paste -sd' ' -)
  [ -n "$packages" ] || return 0
  [ -n "$1" ] || die "These Debian packages are missing: $packages. Install them, or run this script as root with --install."
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    die "--install needs root on Debian. These packages are missing: $packages."
  fi
  # shellcheck disable=SC2086 # names are words
  install_without_services $packages
}

# Debian starts the services that it installs, and creates a PostgreSQL cluster that starts at each boot. Two temporary files prevent both.
install_without_services() (
  policy=/usr/sbin/policy-rc.d no_cluster=/etc/postgresql-common/createcluster.d/whatnot-check.conf temporary=()
  trap 'rm -f "${temporary[@]}"' EXIT
  if [ ! -e $policy ]; then
    temporary+=("$policy")
    printf '#!/bin/sh\nexit 101\n' >$policy
    chmod +x $policy
  fi
  if [[ " $* " == *' postgresql '* ]]; then
    temporary+=("$no_cluster")
    mkdir -p "${no_cluster%/*}"
    echo 'create_main_cluster = false' >$no_cluster
  fi
  apt-get update -q
  DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@"
)

# fetch_programs CLIENT
fetch_programs() {
  case $1 in
    etcdctl | copy | secure-copy) ensure_etcd ;;
    npm-etcd3) fetch_once npm/package.json npm install --prefix "$fetched/npm" --no-audit --no-fund --ignore-scripts ;;
    jetcd) fetch_once jetcd/pom.xml ./mvnw -B -ntp -f "$fetched/jetcd/pom.xml" dependency:build-classpath -Dmdep.outputFile=class-path ;;
  esac
}

# fetch_once FILE COMMAND...: copies a list of dependencies to $fetched, and runs the command unless it has done so for this list.
fetch_once() {
  local copy=$fetched/$1
  ! cmp -s "$scenarios/$1" "$copy.fetched" || return 0
  mkdir -p "${copy%/*}"
  cp "$scenarios/$1" "$copy"
  (cd "$root" && "${@:2}") >"$copy.log" 2>&1 || die "The dependencies in $scenarios/$1 could not be fetched; see $copy.log"
  cp "$copy" "$copy.fetched"
}
