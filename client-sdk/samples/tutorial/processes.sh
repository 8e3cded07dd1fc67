# shellcheck shell=bash
# Functions of ./start and ./stop.

fail() {
  echo "$1" >&2
  exit 1
}

is_port() {
  [[ $1 =~ ^[1-9][0-9]{0,4}$ ]] && [ "$1" -le 65535 ]
}

check_names() {
  local name seen=' '
  [ $# -gt 0 ] || fail "Name the database or ports, as in $0 database, or $0 8081 8082"
  for name; do
    [ "$name" = database ] || is_port "$name" || fail "\"$name\" is neither \"database\" nor a port from 1 to 65535. Write, for example: $0 8081 8082"
    [[ $seen != *" $name "* ]] || fail "$name is named twice. Name each process once."
    seen+="$name "
  done
}

# The file may be old, and another program may have its process id by now. So ./start marks its processes with a property.
runs() {
  [ -s "target/$1.pid" ] && [[ $(ps -ww -o args= -p "$(cat "target/$1.pid")") == *" -Dtutorial=$1 "* ]]
}
