# Sourced by the launchers of the daemons that launch no tasks, because V8 reads its heap limit only at startup.
# Applies the rule of `heapLimitMiB` in packages/service/src/lifecycle/heap-limit.ts, with shell built-ins only.

# The optional argument is a directory that replaces / in tests.
raise_heap_limit() {
  [ -r "$1/proc/meminfo" ] || return 0
  read -r heap_key heap_kib heap_key < "$1/proc/meminfo" # The first line is MemTotal.
  if [ -r "$1/proc/self/cgroup" ]; then
    while IFS=: read -r heap_key heap_controllers heap_path; do
      case ",$heap_controllers," in
        ,,) lower_to_cgroup_limit "$1/sys/fs/cgroup" "$heap_path" memory.max ;;
        *,memory,*) lower_to_cgroup_limit "$1/sys/fs/cgroup/memory" "$heap_path" memory.limit_in_bytes ;;
      esac
    done < "$1/proc/self/cgroup"
  fi
  heap_gib=$((heap_kib / 1048576))
  [ "$heap_gib" -ge 4 ] || return 0
  # The last occurrence of an option applies, so the operator's options go last.
  export NODE_OPTIONS="--max-old-space-size=$((heap_gib * 768))${NODE_OPTIONS:+ $NODE_OPTIONS}"
}

# Lowers heap_kib to the limit in file $3 of cgroup $2 and of its ancestors, in the hierarchy at $1.
lower_to_cgroup_limit() {
  heap_cgroup=$2
  while :; do
    if [ -r "$1$heap_cgroup/$3" ] && read -r heap_bytes < "$1$heap_cgroup/$3" && [ "$heap_bytes" != max ]; then
      [ $((heap_bytes / 1024)) -ge "$heap_kib" ] || heap_kib=$((heap_bytes / 1024))
    fi
    case $heap_cgroup in
      */*) heap_cgroup=${heap_cgroup%/*} ;;
      *) return 0 ;;
    esac
  done
}
