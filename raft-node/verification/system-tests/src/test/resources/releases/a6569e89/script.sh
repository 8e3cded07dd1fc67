#!/usr/bin/env bash
# A script for the release a6569e89. Never adapt it to a later version. Each command starts a JVM, so there are few.
# It leaves out what the upgrade steps list as changed, such as --ttl and the words of error messages.

# Revisions, sessions and the name of the client differ between runs.
mask() {
  sed -E 's/(revision|token|--after) [0-9]+/\1 N/; s/[0-9]{19}/N/; s/^ +[0-9]+  ([A-Z]+ .* by ).*,/N  \1CLIENT,/'
}

# Prints a command, its standard output and its exit code.
run() {
  echo "\$ whatnot $*" | mask
  local words=1
  [ "$1" != pool ] || words=2
  whatnot "${@:1:words}" --timeout 120 "${@:words+1}" 2>/dev/null | tee last.txt | mask
  echo "-> ${PIPESTATUS[0]}"
}

run put /stock/apples 3
first=$(sed -n '1s/.* //p' last.txt)
run put --if-absent /stock/apples 4
run put --if-version 1 /stock/apples 5
run register --unique /orders
run transact <<'LINES'
when value /stock/apples 5
then put /stock/pears "two words"
then rm -r /orders
else get /stock/apples
LINES
run get /stock/pears
run watch -r --after "$first" --events 2 /stock
# shellcheck disable=SC2016 # the command under the lock expands the variable
run lock --wait 60 /stock -- sh -c 'echo "token $WHATNOT_TOKEN"; exit 7'
run pool create /tills 2
run claim --slots 2 /tills -- echo claimed
run export default --file export.jsonl
cat export.jsonl
run import copy --file export.jsonl
run tree -n copy /
run rm /stock/apples
run get /stock/apples
