# Common functions of the launchers and the project's scripts: finds Java, and starts a node or the command-line client.

die() {
  echo "$*" >&2
  exit 1
}

if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
  java=$JAVA_HOME/bin/java
else
  java=$(command -v java) || die "java is not on the PATH: install Java 25 or newer, or set JAVA_HOME."
fi

# On macOS, /usr/bin/java only forwards to a JDK.
if [ "$java" = /usr/bin/java ] && [ -x /usr/libexec/java_home ]; then
  java=$(/usr/libexec/java_home 2>/dev/null)/bin/java || die "No JDK is installed: install Java 25 or newer, or set JAVA_HOME."
fi

# This file identifies the JDK. Asking Java for its version would take a second on a busy machine.
jdk_release=$(readlink -f "$java")
jdk_release=${jdk_release%/*/*}/release

# Reads the file with what the shell has built in: each program that is started here delays every command by some milliseconds.
jdk_version() {
  version=
  if [ -r "$jdk_release" ]; then
    while IFS='="' read -r name _ value _; do
      if [ "$name" = JAVA_VERSION ]; then
        value=${value#1.}
        version=${value%%[!0-9]*}
      fi
    done <"$jdk_release"
  fi
  if [ -z "$version" ]; then
    version=$("$java" -XshowSettings:properties -version 2>&1 |
      sed -n 's/^ *java.specification.version = \(1\.\)\{0,1\}\([0-9]*\).*/\2/p')
  fi
  echo "$version"
}

# Refuses an old Java, and prints the permissions that Netty and JRaft need.
jvm_flags() {
  version=$(jdk_version)
  [ -n "$version" ] || die "The version of $java is unknown: install Java 25 or newer, or set JAVA_HOME."
  [ "$version" -ge 25 ] || die "$java is Java $version: install Java 25 or newer, or set JAVA_HOME."
  echo "--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
}

has_few_cores() {
  [ "$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null || echo 4)" -lt 4 ]
}

# With few cores, the threads of the concurrent collector (G1) slow down the others.
collector() {
  if has_few_cores; then
    echo "-XX:+UseSerialGC"
  fi
}

# compiler_limits OPTIONS: with few cores, Java's compiler slows down a new node for almost a minute. These limits give the compiler
# less work, and let it begin sooner: until then, a method collects a profile, and takes several times as long.
# Prints nothing if the user's options set one of the limits, a threshold or the highest tier.
compiler_limits() {
  case "$1 ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" in
    *InlineSmallCode=* | *FreqInlineSize=* | *MaxInlineLevel=* | *LoopOptsCount=* | *CompileThreshold* | *InvocationThreshold=* | *TieredStop*) ;;
    *) ! has_few_cores || echo "-XX:InlineSmallCode=500 -XX:FreqInlineSize=120 -XX:MaxInlineLevel=9 -XX:LoopOptsCount=5 -XX:CompileThresholdScaling=0.2" ;;
  esac
}

# huge_pages ROOT [OPTIONS]: huge pages win back some of the speed that compiler_limits costs a warm node. Prints the flag only if Linux gives them
# on request: without them Java would warn. ROOT is the folder with /sys.
huge_pages() {
  case "${2:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" in
    *HugePages* | *LargePage*) return 0 ;;
  esac
  if has_few_cores && grep -qsF '[madvise]' "$1/sys/kernel/mm/transparent_hugepage/enabled"; then
    echo "-XX:+UseTransparentHugePages"
  fi
}

# memory_limits ROOT: the memory limits of this process's control group and its parents, in bytes. ROOT is the folder with /proc and /sys.
# A container sees its own group at the top, whatever path the kernel names. MaxRAMPercentage would size the heap, but not the space
# for new objects, which would then leave a small container too little room for its state.
memory_limits() {
  [ -r "$1/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) top=$1/sys/fs/cgroup file=memory.max ;;
      *,memory,*) top=$1/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    while :; do
      if [ -r "$top$group/$file" ] && read -r bytes <"$top$group/$file" && [ "$bytes" != max ]; then
        echo "$bytes"
      fi
      case $group in
        */*) group=${group%/*} ;;
        *) break ;;
      esac
    done
  done <"$1/proc/self/cgroup"
}

# node_heap ROOT [OPTIONS]: the heap of a node. It is an eighth of the memory, from 256 MB to 1 GB, and at most 70 % of a container's or service's limit.
#
# Java soon touches all the space that it has for new objects, even in an idle node. So the heap starts small. When that is full, the first
# collection of old objects, which is still short, gives it its full size for good. It has that size at once if the user's options tune
# the collector, and with the serial collector, which puts this collection off until the whole heap is full.
node_heap() {
  kilobytes=$(sed -n 's/^MemTotal: *\([0-9]*\) kB/\1/p' "$1/proc/meminfo" 2>/dev/null || true)
  megabytes=$((${kilobytes:-8388608} / 1024 / 8))
  [ "$megabytes" -ge 256 ] || megabytes=256
  [ "$megabytes" -le 1024 ] || megabytes=1024
  for limit in $(memory_limits "$1"); do
    share=$((limit / 1048576 * 7 / 10))
    [ "$megabytes" -le "$share" ] || megabytes=$share
  done
  if [ "$megabytes" -lt 128 ] || tunes_collector "${2:-}" || has_few_cores; then
    echo "-Xms${megabytes}m -Xmx${megabytes}m"
    # The serial collector would use a third of a large heap for new objects.
    [ -z "$(collector)" ] || [ "$megabytes" -lt 512 ] || echo "-Xmn96m"
  else
    # MetaspaceSize keeps the loading of classes from causing that first collection.
    echo "-Xms40m -Xmx${megabytes}m -XX:MinHeapFreeRatio=99 -XX:MaxHeapFreeRatio=100 -XX:MetaspaceSize=96m"
  fi
}

tunes_collector() {
  case " $1 ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" in
    *-XX:+Use*GC* | *' -Xmn'* | *' -Xm'??f* | *NewSize* | *NewRatio=* | *OldSize=* | *HeapFreeRatio=* | *MetaspaceSize=* | *PreTouch* | *LargePages*) return 0 ;;
    *) return 1 ;;
  esac
}

# native_trimming OPTIONS: makes Java return the memory that its compilers have freed. Only GNU's C library can do that, and Java warns with others.
native_trimming() {
  case "$1 ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" in
    *TrimNativeHeapInterval=*) ;;
    *) ! getconf GNU_LIBC_VERSION >/dev/null 2>&1 || echo "-XX:TrimNativeHeapInterval=20000" ;;
  esac
}

# node_memory OPTIONS: the flags for a node's heap and collector that the user's options leave open. WHATNOT_HEAP_PERCENT replaces the rule of
# node_heap by a share of the memory or its limit. Java prefers -Xmx to that share.
node_memory() {
  case ${WHATNOT_HEAP_PERCENT:-} in
    '') unless_given "$(node_heap '' "$1")" "$(collector)" "$1" ;;
    [1-9] | [1-9][0-9])
      unless_given '' "$(collector)" "$1"
      case "$1 ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" in
        *MaxRAMPercentage=*) ;;
        *) echo "-XX:MaxRAMPercentage=$WHATNOT_HEAP_PERCENT" ;;
      esac
      ;;
    *)
      echo "WHATNOT_HEAP_PERCENT is \"$WHATNOT_HEAP_PERCENT\": write a whole number from 1 to 99, such as 70." >&2
      return 1
      ;;
  esac
}

# unless_given HEAP COLLECTOR OPTIONS: the flags for this heap and this collector, unless the user's options already set them. Java refuses to
# start with contradictory flags.
unless_given() {
  given=" $3 ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}"
  case $given in
    *' -Xm'[sx]* | *HeapSize=* | *RAMPercentage=*) ;;
    *) echo "$1" ;;
  esac
  case $given in
    *-XX:+Use*GC*) ;;
    *) echo "$2" ;;
  esac
}

# sets_archive OPTIONS: whether the user has options for archives of classes. Java refuses to start with these and ours.
sets_archive() {
  case "$1 ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}" in
    *-Xshare* | *-XX:Shared* | *-XX:AOT* | *-XX:DumpLoadedClassList*) return 0 ;;
    *) return 1 ;;
  esac
}

# node_archive HOME: the AOT cache for the nodes of the package in HOME; see bin/prepare. Its name depends on the JDK and the jars, so that a node
# never runs cached classes of another version.
node_archive() {
  echo "$1/node-$({ jdk_version && cat "$java" "$1"/lib/whatnot-*.jar && LC_ALL=C ls "$1/lib"; } | cksum | cut -d' ' -f1).aot"
}

# client_jars HOME: the class path of the command-line client in the package in HOME. Java opens each jar at its start, so this leaves out those of nodes.
client_jars() (
  read -r names <"$1/bin/client-jars.txt" || [ -n "${names:-}" ] || die "The package in $1 is incomplete. Unpack it again."
  printf '%s' "$1"/lib/whatnot-cli-*.jar
  IFS=:
  for name in $names; do
    printf ':%s/%s' "$1" "$name"
  done
)

# Compact object headers save up to 8 bytes for each object (JEP 519). An archive of classes works only with the layout for which it was made.
object_layout=-XX:+UseCompactObjectHeaders

# exec_node CLASS_PATH ARGUMENT...: this process becomes a node. WHATNOT_NODE_OPTS has more options for Java. $archive_flag can have the option for an
# AOT cache. Java does without that cache if the user's options don't fit it, such as another collector, and that is no error of the node.
exec_node() {
  jars=$1
  shift
  flags=$(jvm_flags) || exit 1
  memory=$(node_memory "${WHATNOT_NODE_OPTS:-}") || exit 2
  # shellcheck disable=SC2046,SC2086 # flags are words
  exec "$java" $flags $object_layout $memory $(compiler_limits "${WHATNOT_NODE_OPTS:-}") $(huge_pages '' "${WHATNOT_NODE_OPTS:-}") \
    $(native_trimming "${WHATNOT_NODE_OPTS:-}") -XX:+ExitOnOutOfMemoryError \
    -Dio.netty.allocator.type=pooled -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled ${archive_flag:+"$archive_flag" "-Xlog:aot*=off,cds*=off"} \
    ${WHATNOT_LOG_CONFIG:+-Dslf4j.provider=ch.qos.logback.classic.spi.LogbackServiceProvider -Dslf4j.internal.verbosity=WARN "-Dlogback.configurationFile=$WHATNOT_LOG_CONFIG"} \
    ${WHATNOT_NODE_OPTS:-} -cp "$jars" io.whatnot.node.NodeMain "$@"
}

# exec_client CLASS_PATH ARGUMENT...: this process becomes the command-line client. WHATNOT_CLI_OPTS has more options for Java. If $class_archive names
# a file, Java uses this archive of classes; see bin/prepare.
exec_client() {
  jars=$1
  shift
  flags=$(jvm_flags) || exit 1
  # Only a benchmark runs long enough for Java's second compiler to be worth its time.
  case " $* " in
    *' bench '*) compiler= ;;
    *) compiler='-XX:TieredStopAtLevel=1 -XX:CICompilerCount=1' ;;
  esac
  # shellcheck disable=SC2046,SC2086 # flags are words
  exec "$java" $flags $object_layout $(unless_given -Xmx512m -XX:+UseSerialGC "${WHATNOT_CLI_OPTS:-}") $compiler \
    ${class_archive:+-Xlog:disable "-Xlog:all=error,cds*=off:stderr" "-XX:SharedArchiveFile=$class_archive"} \
    -Dio.netty.allocator.type=pooled -Dio.netty.jfr.enabled=false -Dio.netty.transport.noNative=true ${WHATNOT_CLI_OPTS:-} -cp "$jars" io.whatnot.cli.Whatnot "$@"
}
