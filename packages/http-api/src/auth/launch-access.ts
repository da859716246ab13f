/** Lists the access that a task, an executor or a nested container needs on an agent beyond its own sandbox. */
import type { ContainerInfo, TaskInfo, Volume } from "@mesolite/wire";
import type { AppPolicy } from "./decide.ts";
import { bindOptionAccess, harmlessVolumeOptions, type HostAccess, isListed, isLocalFetch } from "./host-access.ts";

type Launch = Pick<TaskInfo, "command" | "container" | "resources">;

export function hasImage({ container }: Launch): boolean {
  return container?.type === "DOCKER" || container?.mesos?.image !== undefined;
}

/** Whether a policy allows processes of this user on the agent itself. */
export function allowsUser(policy: AppPolicy, user: string): boolean {
  return policy.unrestricted === true || (user !== "" && isListed(policy, { rule: "users", value: user }));
}

/** The result omits the network, which the tasks of an executor share. See `networkAccess`. */
export function launchAccess(launch: Launch): readonly HostAccess[] {
  const { command, container } = launch;
  return [
    ...(command
      ? [{ rule: "users", field: "command.user", value: command.user ?? "", hasImage: hasImage(launch) } as const]
      : []),
    ...(command?.uris ?? []).flatMap(({ value }) => when(isLocalFetch(value), "local_fetches", "command.uris", value.trim())),
    ...(container?.volumes ?? []).flatMap((volume) => volumeAccess(volume, launch)),
    ...when(container?.docker?.privileged === true, "privileged", "container.docker.privileged", "true"),
    ...(container?.docker?.parameters ?? []).map(({ key, value }) =>
      access("docker_parameters", "container.docker.parameters", `${key}=${value}`),
    ),
    ...(container ? linuxAccess(container) : []),
  ];
}

/** Networks have the same names as in Marathon's definitions. */
export function networkAccess({ container }: Launch): readonly HostAccess[] {
  return networksOf(container).map((name) => access("networks", "the container's network", name));
}

function networksOf(container: ContainerInfo | undefined): readonly string[] {
  const bridge = "container/bridge";
  const names = (container?.network_infos ?? []).map(({ name }) => name);
  if (container?.type !== "DOCKER")
    return names.length === 0 ? ["host"] : names.map((name) => (name === undefined || name === "mesos-bridge" ? bridge : name));
  return { HOST: ["host"], BRIDGE: [bridge], NONE: [], USER: names.map((name) => name ?? "") }[
    container.docker?.network ?? "HOST"
  ];
}

/** A volume can name several sources. All are listed, whichever the agent prefers. */
function volumeAccess(
  { host_path, mode, bind_options, source = {} }: Volume,
  { container, resources = [] }: Launch,
): readonly HostAccess[] {
  const field = "container.volumes";
  const persistent = resources.flatMap(({ disk }) => (disk?.persistence ? (disk.volume?.container_path ?? "") : []));
  const ofPath = (path: string | undefined): readonly HostAccess[] => {
    if (path === undefined) return [];
    const isRelative = !path.startsWith("/");
    if (isRelative && container?.docker?.volume_driver !== undefined) return [access("external_volumes", field, path)];
    // Any other path could be a symbolic link, in the sandbox or in a volume that encloses the path.
    const isOwn = persistent.includes(path) && persistent.every((name) => /^(?!\.\.?$)[^/]+$/.test(name));
    return when(!isOwn, mode === "RO" ? "read_only_host_paths" : "host_paths", field, path);
  };
  const { docker_volume: external, sandbox_path: shared } = source;
  // A running task of the group could replace a subdirectory of a shared volume with a symbolic link.
  const isSharedRoot = shared === undefined || /^(?!(\.\.?|containers|tasks)$)[^/]+$/.test(shared.path);
  return [
    ...ofPath(host_path),
    ...bindOptionAccess(bind_options, host_path, `${field}.bind_options`),
    ...ofPath(source.host_path?.path),
    ...when(!isSharedRoot && hasImage({ container }), "host_paths", field, shared?.path ?? ""),
    ...when(external !== undefined, "external_volumes", field, external?.name ?? ""),
    ...(external?.driver_options?.parameter ?? []).flatMap(({ key }) =>
      when(!harmlessVolumeOptions.has(key), "privileged", `${field}.driver_options`, key),
    ),
  ];
}

function linuxAccess(container: ContainerInfo): readonly HostAccess[] {
  const field = "container.linux_info";
  const { capability_info, effective_capabilities, bounding_capabilities, seccomp, ipc_mode, share_pid_namespace } =
    container.linux_info ?? {};
  const isDocker = hasImage({ container });
  // The bounding set only restricts a command, but Docker grants it.
  const capabilities = [capability_info, effective_capabilities, isDocker ? bounding_capabilities : undefined].flatMap(
    (set) => set?.capabilities ?? [],
  );
  return [
    ...capabilities.map((name) =>
      isDocker
        ? access("docker_parameters", field, `cap-add=${name}`)
        : access("privileged", `${field}.effective_capabilities`, name),
    ),
    ...when(seccomp !== undefined, "privileged", `${field}.seccomp`, seccomp?.profile_name ?? "unconfined"),
    ...when(ipc_mode === "SHARE_PARENT", "privileged", `${field}.ipc_mode`, "SHARE_PARENT"),
    ...when(share_pid_namespace === true, "privileged", `${field}.share_pid_namespace`, "true"),
    // These limits would let a task raise its priority above that of the agent.
    ...(container.rlimit_info?.rlimits ?? []).flatMap(({ type = "UNKNOWN" }) =>
      when(type === "RLMT_NICE" || type === "RLMT_RTPRIO", "privileged", "container.rlimit_info", type),
    ),
  ];
}

function access(rule: HostAccess["rule"], field: string, value: string): HostAccess {
  return { rule, field, value };
}

function when(isUsed: boolean, ...parts: Parameters<typeof access>): readonly HostAccess[] {
  return isUsed ? [access(...parts)] : [];
}
