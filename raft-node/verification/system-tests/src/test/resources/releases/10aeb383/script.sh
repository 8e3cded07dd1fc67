#!/usr/bin/env bash
# A script for the release 10aeb383. Never adapt it to a later version. Each command starts a JVM, so most run in one shell.

# Revisions, sessions and the name of the client differ between runs.
mask() {
  sed -E 's/(revision|token|--after) [0-9]+/\1 N/; s/[0-9]{19}/N/; s/^ +[0-9]+  ([A-Z]+ .* by ).*,/N  \1CLIENT,/' |
    sed -E 's/(Revision|session)":[0-9]+/\1":N/g; s/whatnot-cli-[^"]*/CLIENT/'
}

# Prints a command, all its output and its exit code.
run() {
  echo "\$ whatnot $*" | mask
  whatnot --timeout 120 "$@" 2>&1 | tee last.txt | mask
  echo "-> ${PIPESTATUS[0]}"
}

cat >sale.txt <<'LINES'
when value /stock/apples 5
then put /stock/pears "two words"
then rm -r /orders
else get /stock/apples
LINES
run shell <<'LINES'
put /stock/apples 3
put --if-version 1 /stock/apples 5
put --ttl 7200 /offer today
register --unique /orders
transact sale.txt
get /stock/pears
ls /stock
pool create /tills 2
pool resize /tills 3
pool show /tills
prune /stock --idle-after 5d --retain-values
policies
touch /stock/apples
admin set waitersMax=50
export --file export.jsonl
import -n copy --file export.jsonl
tree -n copy /
rm -r -n copy /stock
namespaces
LINES
first=$(sed -n '1s/.* //p' last.txt)
cat export.jsonl
run put --if-absent /stock/apples 4
run transact <<'LINES'
when absent /offer
else get /offer
LINES
run --output json get /offer
run get /missing
run get --no-such-option /stock
run watch -r --after "$first" --events 2 /stock
# shellcheck disable=SC2016 # the command under the lock expands the variable
run lock --wait 60 /stock sh -c 'echo "token $WHATNOT_TOKEN"; exit 7'
run put --ttl 2h /timed "with a unit"
run --output json get /timed
run watch -r --after "$first" --events 1 --labels /stock
run register --unique --ttl 2h /queue
run register --ttl 2h /queue
run put --if-version 0 /stock/apples 4
run transact <<'LINES'
then unique --ttl 2h /queue job
LINES
run found
run role allow routes read,watch --starts-with /route
run admin end-recovery
run claim --slots 2 /tills echo claimed
run shell <<'LINES'
backup --file backup.jsonl
admin drop default
admin drop copy
restore --file backup.jsonl
export
LINES
