/** The Docker parameters that every policy allows, because they affect only the container itself. */

const withAnyValue: ReadonlySet<string> = new Set(
  `add-host cap-drop cpuset-cpus cpuset-mems dns dns-opt dns-option dns-search domainname entrypoint expose h health-cmd
  health-interval health-retries health-start-interval health-start-period health-timeout hostname i init interactive
  memory-swappiness no-healthcheck read-only restart rm shm-size stop-signal stop-timeout t tty umask w workdir`.split(/\s+/),
);

/** Without a value, a variable is copied from the agent. The NVIDIA runtime hands out the devices that its variables name. */
const variable = /^(?!NVIDIA_)[^=]+=/;
/** The agent recognizes its containers by its own labels. */
const label = /^(?!mesolite\.)/;
const anonymousVolume = /^\/[^:]*$/;

const withSomeValues: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    // A confined container has these capabilities anyway. They are added again after `cap-drop=ALL`.
    "cap-add": /^(CAP_)?(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|NET_BIND_SERVICE|SETGID|SETPCAP|SETUID|SYS_CHROOT)$/i,
    cgroupns: /^private$/,
    e: variable,
    env: variable,
    ipc: /^(none|private|shareable)$/,
    l: label,
    label,
    "log-driver": /^(json-file|local)$/,
    "log-opt": /^(max-file|max-size)=/,
    mount: /^type=tmpfs(,(target|destination|dst|tmpfs-size|tmpfs-mode)=[^,"]+){1,5}$/,
    "oom-score-adj": /^\d+$/,
    // The value replaces the agent's limit, so it must stay well below the process limit of a machine.
    "pids-limit": /^([1-9]\d{0,3}|10000)$/,
    privileged: /^false$/,
    runtime: /^runc$/,
    "security-opt": /^no-new-privileges([:=]true)?$/,
    // The engine accepts these only for a namespace that the container does not share with the host.
    sysctl: /^(net\.|fs\.mqueue\.|kernel\.(msg|sem|shm))(?!.*\.\.)[\w.-]*=/,
    tmpfs: /^[^:]+(:((r[ow]|(no)?exec|nosuid|nodev|(no|rel)atime|(size|mode|uid|gid|nr_inodes)=\w+%?)(,|$)){0,20})?$/,
    // The missing limits raise the scheduling priority.
    ulimit: /^(as|core|cpu|data|fsize|locks|memlock|msgqueue|nofile|nproc|rss|sigpending|stack)=/,
    v: anonymousVolume,
    volume: anonymousVolume,
  }),
);

export function isHarmlessParameter(key: string, value: string): boolean {
  return withAnyValue.has(key) || withSomeValues.get(key)?.test(value) === true;
}
