# shellcheck shell=bash
# The releases. The data of all must open, and the programs and nodes of the latest must keep working. Source this file after common.sh.
: "${root:?source common.sh first}"

# The commits of all releases, oldest first. The tests read this line too.
releases=(a6569e89 0aa40749 344ed58d 565fbcc1 b1529a0a c948f3b2 10aeb383)
# shellcheck disable=SC2034 # for the scripts that source this file
latest_release=${releases[${#releases[@]} - 1]}

# built_release COMMIT: prints the folder of a built checkout of that release. The first call builds it from the history of this repository.
built_release() {
  local parent=${WHATNOT_RELEASES_DIR:-$root/target/releases}
  if [ ! -f "$parent/$1/built" ]; then
    mkdir -p "$parent"
    # Systems without flock (macOS) don't wait.
    (
      ! command -v flock >/dev/null || flock 9
      build_release "$1" "$parent/$1"
    ) 9>"$parent/$1.lock" >&2 || return
  fi
  echo "$parent/$1"
}

build_release() {
  local commit=$1 folder=$2
  [ ! -f "$folder/built" ] || return 0 # another process has built it while we waited
  git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null ||
    die "The release $commit is not in the history of $root. Use a full clone, or run: git fetch --unshallow"
  echo "Building the release $commit in $folder. This happens only once ..."
  rm -rf "$folder"
  mkdir -p "$folder"
  # Its tests take as long to compile as its programs, and nothing here runs them.
  git -C "$root" archive "$commit" -- . ':(glob,exclude)**/src/test/**' | tar -x -C "$folder" || return
  # With two threads on a busy machine, Maven 3.9 gives up waiting for its own locks.
  if ! (cd "$folder" && MAVEN_OPTS='-XX:TieredStopAtLevel=1 -XX:+UseParallelGC' ./mvnw -B -ntp -T1 -pl '!conf/package' -DskipTests \
    -Dspotless.check.skip -Denforcer.skip -Dmaven.source.skip package) >"$folder.log" 2>&1; then
    tail -n 40 "$folder.log"
    die "The release $commit could not be built; the whole log is $folder.log"
  fi
  touch "$folder/built"
}
