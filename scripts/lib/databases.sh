# shellcheck shell=bash
# Database servers on loopback. The user shop may do everything in the database shop; the password is test.
#
# The script that includes this file sets the empty folder $work, and calls stop_databases at its end.
: "${work:?}"

as_owner=() mysql_pids=() postgres_folders=()
if [ "$(id -u)" = 0 ]; then # the servers refuse to run as root
  chmod 711 "$work"
  as_owner=(setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups)
fi

# database_folder NAME: makes a folder for a server, and sets $port to a free one.
database_folder() {
  mkdir "$work/$1"
  [ ${#as_owner[@]} = 0 ] || chown nobody "$work/$1"
  port=0
  while [ $port = 0 ] || (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
    port=$((20000 + RANDOM % 10000))
  done
}

postgres_tool() {
  (cd "$postgres_folder" && "${as_owner[@]}" "$@" -D data)
}

# start_postgresql [FOLDER]: sets $port and $url.
# shellcheck disable=SC2120 # most callers need one server
start_postgresql() {
  PATH=$({ compgen -G '/usr/lib/postgresql/*/bin' || true; } | sort -V | tail -1):$PATH
  PATH=${PATH#:}
  command -v initdb >/dev/null || die "initdb is not on the PATH. Install the package postgresql of Debian or conda-forge."
  database_folder "${1:-postgresql}"
  postgres_folder=$work/${1:-postgresql}
  postgres_folders+=("$postgres_folder")
  postgres_tool initdb --username=shop --auth=trust --no-sync --no-locale >/dev/null
  local standby='-c synchronous_standby_names=absent -c synchronous_commit=local' # a test can choose to wait for it
  postgres_tool pg_ctl start -l log -o "-h 127.0.0.1 -p $port -k '' -N 200 -F $standby" >/dev/null ||
    die "PostgreSQL has not started: $(tail -5 "$postgres_folder/log")"
  createdb -h 127.0.0.1 -p $port -U shop shop
  # shellcheck disable=SC2034 # for the caller
  url=jdbc:postgresql://127.0.0.1:$port/shop
}

# start_mysql mariadb|mysql [FOLDER]: sets $port and $url.
start_mysql() {
  local server=$1d folder=$work/${2:-$1} options
  PATH=$PATH:/usr/sbin
  command -v "$server" >/dev/null || die "$server is not on the PATH. Install the package $1-server of Debian or conda-forge."
  database_folder "${2:-$1}"
  options=(--no-defaults "--datadir=$folder/data" --loose-innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0)
  case $1 in
    mariadb) "${as_owner[@]}" mariadb-install-db "${options[@]}" --skip-test-db ;;
    mysql) "${as_owner[@]}" mysqld "${options[@]}" --initialize-insecure ;;
  esac >"$folder/log" 2>&1 || die "$server can't make its files: $(tail -5 "$folder/log")"
  printf '%s\n' 'create database shop;' "create user shop identified by 'test';" 'grant all on *.* to shop with grant option;' >"$folder/start.sql"
  "${as_owner[@]}" "$server" "${options[@]}" --bind-address=127.0.0.1 --port=$port "--socket=$folder/socket" --skip-name-resolve \
    --loose-mysqlx=OFF "--init-file=$folder/start.sql" >>"$folder/log" 2>&1 &
  mysql_pids+=($!)
  until grep -q "ready for connections" "$folder/log"; do
    kill -0 $! 2>/dev/null || die "$server has not started: $(tail -5 "$folder/log")"
    sleep 0.2
  done
  # shellcheck disable=SC2034 # for the caller
  url="jdbc:mariadb://127.0.0.1:$port/shop?allowPublicKeyRetrieval=true&sslMode=disable"
}

stop_databases() {
  for postgres_folder in "${postgres_folders[@]}"; do
    postgres_tool pg_ctl stop -m immediate >/dev/null 2>&1 || true
  done
  [ ${#mysql_pids[@]} = 0 ] || { kill -9 "${mysql_pids[@]}" && wait "${mysql_pids[@]}"; } 2>/dev/null || true
  mysql_pids=() postgres_folders=()
}
