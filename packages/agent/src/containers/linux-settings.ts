import { err, type LinuxSettings, ok, type Result } from "@mesolite/base";
import type { CapabilityInfo, ContainerInfo, LinuxInfo, RLimitInfo } from "@mesolite/wire";

type Parameter = { readonly key: string; readonly value: string };

/**
 * Converts `linux_info` and `rlimit_info` for a process container. The result is undefined if they request nothing. On failure,
 * returns a message for the task's status update.
 */
export function linuxSettings({ linux_info = {}, rlimit_info }: ContainerInfo): Result<LinuxSettings | undefined> {
  const capabilities = capabilitiesOf(linux_info);
  if (!capabilities.ok) return capabilities;
  const limits = limitsOf(rlimit_info);
  if (!limits.ok) return limits;
  const { ipc_mode, shm_size } = linux_info;
  const isPrivate = ipc_mode === "PRIVATE" || shm_size !== undefined;
  if (ipc_mode === "SHARE_PARENT" && shm_size !== undefined) return err(sharedSize);
  const settings: LinuxSettings = {
    ...(isPrivate && { ipc: { shmMiB: shm_size } }),
    ...(capabilities.value && { capabilities: capabilities.value }),
    ...(limits.value.length > 0 && { limits: limits.value }),
  };
  return ok(Object.keys(settings).length > 0 ? settings : undefined);
}

const sharedSize = "The container sets shm_size without a private IPC namespace: set ipc_mode to PRIVATE, or remove shm_size";

/** Converts `linux_info` and `rlimit_info` to `docker run` options. */
export function linuxParameters(container: ContainerInfo): Result<readonly Parameter[]> {
  const settings = linuxSettings(container);
  if (!settings.ok) return settings;
  const { capabilities, limits = [] } = settings.value ?? {};
  const { ipc_mode, shm_size, seccomp, share_pid_namespace } = container.linux_info ?? {};
  const found: Parameter[] = [];
  const add = (key: string, value: string): void => void found.push({ key, value });
  if (capabilities) {
    // Docker has only one set of capabilities, so the effective set and the bounding set must be equal.
    const { effective = capabilities.bounding, bounding } = capabilities;
    if (effective.length < bounding.length)
      return err(
        "The container has fewer effective capabilities than bounding capabilities, but Docker requires the two sets to be equal",
      );
    add("cap-drop", "ALL");
    for (const name of bounding) add("cap-add", name.toUpperCase());
  }
  for (const { name, soft, hard } of limits) add("ulimit", `${name}=${dockerLimit(soft)}:${dockerLimit(hard)}`);
  if (ipc_mode === "PRIVATE") add("ipc", "private");
  if (ipc_mode === "SHARE_PARENT") add("ipc", "host");
  if (shm_size !== undefined) add("shm-size", `${shm_size}m`);
  if (seccomp?.unconfined) add("security-opt", "seccomp=unconfined");
  if (share_pid_namespace) add("pid", "host");
  return ok(found);
}

function dockerLimit(value: string): string {
  return value === "unlimited" ? "-1" : value;
}

/** As in Apache Mesos, the bounding set defaults to the effective set. */
function capabilitiesOf(info: LinuxInfo): Result<LinuxSettings["capabilities"]> {
  const effective = namesOf(info.effective_capabilities ?? info.capability_info);
  const bounding = namesOf(info.bounding_capabilities) ?? effective;
  if (!bounding) return ok(undefined);
  const beyond = effective?.filter((name) => !bounding.includes(name)) ?? [];
  if (beyond.length === 0) return ok({ effective, bounding });
  return err(`The container has effective capabilities that are not in its bounding set: ${beyond.join(", ")}`);
}

function namesOf(info: CapabilityInfo | undefined): readonly string[] | undefined {
  return info && [...new Set((info.capabilities ?? []).filter((name) => name !== "UNKNOWN").map((name) => name.toLowerCase()))];
}

function limitsOf(info: RLimitInfo | undefined): Result<NonNullable<LinuxSettings["limits"]>> {
  const limits: { name: string; soft: string; hard: string }[] = [];
  for (const { type = "UNKNOWN", soft, hard } of info?.rlimits ?? []) {
    const name = type.slice("RLMT_".length).toLowerCase();
    if (type === "UNKNOWN") return err("The container's rlimit_info contains an unknown limit type");
    if ((soft === undefined) !== (hard === undefined) || Number(soft ?? 0) > Number(hard ?? 0))
      return err(
        `The container's limit ${type} is invalid: set both soft and hard (soft must not exceed hard), or neither for unlimited`,
      );
    limits.push({ name, soft: String(soft ?? "unlimited"), hard: String(hard ?? "unlimited") });
  }
  return ok(limits);
}
