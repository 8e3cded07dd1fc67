# Common functions of the scripts: folders, the build, and how to start Java.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
# Everything a local cluster keeps is below this one folder.
cluster_dir=${WHATNOT_CLUSTER_DIR:-$root/target/cluster}
# If there is none, the scripts find the cluster that the quickstart has left running.
quickstart_dir=$root/target/quickstart-cluster
if [ -z "${WHATNOT_CLUSTER_DIR:-}" ] && [ ! -f "$cluster_dir/nodes" ] && [ -f "$quickstart_dir/nodes" ] && [ "${1:-}" != up ]; then
  cluster_dir=$quickstart_dir
fi

# The packaged programs start Java in the same way.
. "$root/conf/package/bin/java.sh"

# is_built STAMP FOLDER...: whether nothing in these folders has changed since the build that wrote the stamp.
is_built() {
  local stamp=$root/target/$1
  shift
  [ -f "$stamp" ] && [ -z "$(cd "$root" && find pom.xml "$@" \( -path '*/target' -o -path '*/node_modules' \) -prune -o -type f -newer "$stamp" -print -quit)" ]
}

# Whether "./mvnw verify" or the like has made all programs, of what is in these folders now. The first module's jar is the oldest.
is_packaged() {
  local first samples cli etcd
  first=$(ls -t "$root"/core/target/whatnot-core-*[0-9T].jar 2>/dev/null | head -n 1)
  # Modules are built side by side, so any of these can be the last.
  samples=$(ls -t "$root"/client-sdk/samples/target/whatnot-samples-*.jar 2>/dev/null | head -n 1)
  cli=$(ls -t "$root"/client-sdk/cli/target/whatnot-cli-*.jar 2>/dev/null | head -n 1)
  etcd=$(ls -t "$root"/raft-node/etcd/target/whatnot-etcd-*.jar 2>/dev/null | head -n 1)
  [ -n "$first" ] && [ "$samples" -nt "$first" ] && [ "$etcd" -nt "$first" ] && [ "$cli" -nt "$first" ] &&
    [ -z "$(cd "$root" && find pom.xml "$@" \( -path '*/target' -o -path '*/node_modules' \) -prune -o -type f -newer "$first" -print -quit)" ]
}

# build STAMP ARGUMENT...: runs Maven with these arguments, without tests, and writes the stamp.
build() {
  local stamp=$root/target/$1 log=$root/target/build.log
  shift
  echo "Building. This takes some minutes, most of them the first time, when Maven downloads 300 MB of libraries." >&2
  echo "To see the progress: tail -f $log" >&2
  mkdir -p "$root/target"
  touch "$stamp.started" # what is edited from now on may be missing in this build
  if ! (cd "$root" && ./mvnw -B -ntp -DskipTests "$@") >"$log" 2>&1; then
    tail -n 40 "$log" >&2
    die "The build failed; the whole log is $log"
  fi
  mv "$stamp.started" "$stamp"
}

# maven_without_compiling ARGUMENT...: runs Maven on a checkout that is built and up to date. It leaves the jars and the saved class paths alone,
# so other scripts can use them meanwhile. Each run has its own folder for Surefire, which deletes it at the end.
maven_without_compiling() {
  (cd "$root" && ./mvnw -B -ntp -Denforcer.skip -Dprotobuf.skip -Dmaven.main.skip -Dmaven.resources.skip -Dmdep.skip \
    -Dmaven.compiler.useIncrementalCompilation=false "-DtempDir=surefire-$$" "$@")
}

# alone COMMAND...: waits until no other build runs in this folder, and runs the command. Two builds at the same time would break each other.
# Systems without flock (macOS) don't wait.
alone() {
  mkdir -p "$root/target"
  (
    ! command -v flock >/dev/null || flock -n 9 || {
      echo "Waiting until another build in this folder has ended ..." >&2
      flock 9
    }
    "$@"
  ) 9>"$root/target/build.lock"
}

# Whether the programs are built and up to date.
is_there() {
  is_built built core raft-node client-sdk || is_packaged core raft-node client-sdk
}

build_programs() {
  ! is_there || return 0 # another process has built them while we waited
  # Delete old versions. Don't overwrite jars: running nodes still have them open.
  rm -rf "$root"/raft-node/{.,etcd}/target/{lib,*.jar} "$root"/client-sdk/{cli,samples}/target/{lib,*.jar}
  build built package -pl '!conf/package,!raft-node/verification/api-check,!client-sdk/all,!raft-node/verification/system-tests' # they take long, and contain no program
}

# test_nodes MAVEN_OPTION...: runs the selected system tests, whatever their tags. Fails if the options select none.
test_nodes() {
  local log=$root/target/test-nodes-$$.log
  is_there || alone build_programs
  mkdir -p "$root/target"
  maven_without_compiling -pl raft-node/verification/system-tests -am -Dtests.excluded=none -Dsurefire.failIfNoSpecifiedTests=false "$@" test | tee "$log"
  grep -q 'Tests run: [1-9]' "$log" || die "No test matches these options: $*"
  rm "$log"
}

# Builds the programs if they are missing or out of date. With WHATNOT_CLASS_PATH it builds nothing, and uses the programs there.
ensure_built() {
  [ -z "${WHATNOT_CLASS_PATH:-}" ] || return 0
  if ! is_there; then
    alone build_programs
  fi
  ensure_class_data
}

# The same for the tests that scripts run.
ensure_tests_built() {
  is_packaged core client-sdk || is_built tests-built core client-sdk || alone build tests-built -pl client-sdk -am package
}

# The same for whatnot-all.
ensure_all_in_one_built() {
  is_all_in_one_built || alone build all-built -pl client-sdk/all -am package
}

is_all_in_one_built() {
  local jars=("$root"/client-sdk/all/target/whatnot-all-*.jar)
  is_built "..${jars[0]#"$root"}" core raft-node client-sdk
}

# The same for the tests of nodes and of whole clusters.
ensure_system_tests_built() {
  is_built system-tests-built core raft-node client-sdk ||
    { is_packaged core raft-node client-sdk && is_built ../raft-node/verification/system-tests/target/test-class-path core raft-node client-sdk; } ||
    alone build system-tests-built -pl raft-node/verification/system-tests -am test-compile
}

# The same for the programs of scripts/compare, and for the nodes.
ensure_comparisons_built() {
  ensure_built
  [ -n "${WHATNOT_CLASS_PATH:-}" ] || is_built compare-built core raft-node client-sdk ||
    alone build compare-built -Pcompare -pl raft-node/verification/compare -am test-compile
}

comparisons_class_path() {
  local target=$root/raft-node/verification/compare/target
  echo "${WHATNOT_CLASS_PATH:-$target/classes:$(<"$target/test-class-path")}"
}

# Ends the load generator $generator and the cluster, and deletes the folder $work.
end_measurement() {
  if [ -n "$generator" ] && kill "$generator" 2>/dev/null; then
    wait "$generator" || true
  fi
  "$root/scripts/cluster" down
  rm -rf "$work"
}

# await COMMAND...: repeats the command until it succeeds, with its output in $work/last. The limit only ends a check that hangs.
await() {
  local deadline=$((SECONDS + 180))
  until "$@" >"$work/last" 2>&1; do
    [ $SECONDS -lt $deadline ] || die "This is still false after 180 s: $* $(head -c 500 "$work/last")"
    sleep 0.2
  done
}

# The libraries that our programs use, without duplicates.
library_jars() {
  ls "$root"/raft-node/target/lib/*.jar "$root"/client-sdk/cli/target/lib/*.jar |
    awk -F/ '$NF !~ /^whatnot-/ && !seen[$NF]++'
}

# The class path of all our programs. The libraries come first, because the class-data archive needs them there.
class_path() {
  if [ -n "${WHATNOT_CLASS_PATH:-}" ]; then
    echo "$WHATNOT_CLASS_PATH"
  else
    { library_jars && ls "$root"/raft-node/{target/lib/whatnot-core,target/whatnot-raft-node,etcd/target/whatnot-etcd}-*.jar \
      "$root"/client-sdk/{cli/target/lib/whatnot-client-sdk,cli/target/whatnot-cli,samples/target/whatnot-samples}-*.jar; } |
      paste -sd: -
  fi
}

# Java starts faster with an archive of classes. Our archive contains the classes of the JDK and the libraries, so it stays valid when
# our own code changes. This is the file for the current JDK and libraries.
class_data() {
  echo "$root/target/class-data/$(describe_jdk_and_libraries | cksum | cut -d' ' -f1).jsa"
}

describe_jdk_and_libraries() {
  echo "$object_layout"
  cat "$jdk_release" 2>/dev/null || jdk_version # the java of a version manager is a script, outside the JDK
  library_jars | tr '\n' '\0' | xargs -0 ls -lL "$java"
}

# The flag for the archive, if it exists. Java ignores an archive that does not match.
class_data_flag() {
  local archive
  if [ -z "${WHATNOT_CLASS_PATH:-}" ]; then
    archive=$(class_data)
    [ ! -s "$archive" ] || echo "-XX:SharedArchiveFile=$archive"
  fi
}

# Creates the archive, unless this has failed before. Runs a node and a client for a moment to record the classes that they load.
ensure_class_data() {
  local archive folder options='-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1'
  [ -z "${WHATNOT_NO_CLASS_DATA:-}" ] || return 0
  archive=$(class_data)
  [ ! -e "$archive" ] || return 0
  echo "Creating an archive of classes, so that nodes start faster. This happens only once ..." >&2
  mkdir -p "$(dirname "$archive")"
  folder=$(mktemp -d "$root/target/class-data/XXXXXX")
  if (
    export WHATNOT_NO_CLASS_DATA=yes # not again for these two
    export WHATNOT_CLUSTER_DIR=$folder/cluster
    unset WHATNOT_ENDPOINTS
    cd "$folder" # options for Java are split at spaces, so they name files without their folder
    trap '"$root/scripts/cluster" down' EXIT
    WHATNOT_NODE_OPTS="$options -XX:DumpLoadedClassList=node" "$root/scripts/cluster" up 1 &&
      WHATNOT_CLI_OPTS="$options -XX:DumpLoadedClassList=client" "$root/scripts/whatnot" --timeout 60 \
        bench mixed --workers 4 --warm-up 0 --seconds 1
  ) >"$folder/log" 2>&1 &&
    # Java numbers the classes, each list by itself: without the numbers the two lists can be one.
    sed -E '/ (source|super): /d; s/ id: [0-9]+$//' "$folder/node" "$folder/client" | sort -u >"$folder/classes" &&
    "$java" $(jvm_flags) "$object_layout" -Xshare:dump -XX:SharedClassListFile="$folder/classes" -XX:SharedArchiveFile="$folder/archive" -Xmx256m \
      -cp "$(library_jars | paste -sd: -)" >>"$folder/log" 2>&1; then
    mv "$folder/archive" "$archive"
    rm -rf "$folder"
  else
    : >"$archive" # an empty file means: don't use it, and don't try again
    echo "The archive could not be created. Nodes start without it, but more slowly; see $folder/log" >&2
  fi
}

system_tests_class_path() {
  echo "$root/raft-node/verification/system-tests/target/test-classes:$(cat "$root/raft-node/verification/system-tests/target/test-class-path")"
}

simulation_class_path() {
  local classes=$root/client-sdk/target/test-classes:$root/client-sdk/target/classes
  echo "$classes:$root/core/target/test-classes:$root/core/target/classes:$root/client-sdk/target/test-lib/*"
}

# If the cluster was started with --secure, clients use the certificate of its administrator.
use_local_certificates() {
  if [ -d "$cluster_dir/certs" ] && [ -z "${WHATNOT_CLIENT_CA:-}" ]; then
    export WHATNOT_CLIENT_CA=$cluster_dir/certs/ca.pem
    export WHATNOT_CLIENT_CERT=${WHATNOT_CLIENT_CERT:-$cluster_dir/certs/admin.pem}
    export WHATNOT_CLIENT_KEY=${WHATNOT_CLIENT_KEY:-$cluster_dir/certs/admin.key}
  fi
}

# The endpoints of the local cluster, or nothing if there is none.
local_endpoints() {
  if [ -f "$cluster_dir/nodes" ]; then
    cut -d' ' -f2 "$cluster_dir/nodes" | paste -sd, -
  fi
}
