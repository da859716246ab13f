/** The steps that `init` and `join` share. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import type { Machine, MachinePorts } from "@mesolite/api";
import { checkApplicant, type ClusterState, defaultPorts, type MachineView, removedRefusal } from "@mesolite/membership";
import {
  checkIp,
  ClusterError,
  type ClusterKeys,
  type Layout,
  type MachineConfig,
  orThrow,
  readMachineConfig,
  writeIfChanged,
  writeJson,
  writeMachineConfig,
} from "@mesolite/member-server/parts";

export interface EnrollmentOptions extends Pick<
  MachineConfig,
  "name" | "ip" | "supervisor" | "flags" | "hasDocker" | "restoredFrom"
> {
  /** The caller must make sure that no other `init` or `join` runs in this directory. */
  readonly dir: string;
  readonly publicAddress?: string | undefined;
  readonly ports?: Partial<MachinePorts> | undefined;
}

export interface Enrollment {
  readonly config: MachineConfig;
  /** False if the machine already had this identity. Its settings are then unchanged. */
  readonly isNew: boolean;
}

/** @throws ClusterError `invalidField` */
export function checkedMachine({
  name,
  ip,
  publicAddress,
  ports,
}: EnrollmentOptions): Pick<Machine, "name" | "ip" | "publicAddress" | "ports"> {
  const machine = { name, ip, ...(publicAddress && { publicAddress }), ports: { ...defaultPorts, ...ports } };
  checkIp(ip);
  orThrow(checkApplicant(machine));
  return machine;
}

/**
 * Returns the machine's settings, or undefined if the directory is new or its setup was interrupted. In both cases no daemon has
 * run there, so all files may be replaced.
 */
export async function existingConfig(layout: Layout): Promise<MachineConfig | undefined> {
  const config = await readMachineConfig(layout);
  if (config?.isRemoved) throw removedError(config);
  // Only the member daemon writes the context, so these keys belong to a cluster that has run.
  if (!config && existsSync(layout.clusterKeys) && existsSync(layout.context))
    throw new ClusterError(
      "conflict",
      `${layout.machine} is missing, but ${layout.dir} has the keys of a cluster. Restore the file, or use another directory`,
    );
  return config;
}

export function removedError(config: Pick<MachineConfig, "name">): ClusterError {
  return new ClusterError("machineRemoved", removedRefusal(config).message);
}

export interface ClusterFiles {
  readonly ca: string;
  readonly certificate: string;
  readonly view: MachineView;
  /** Only for masters. */
  readonly master: { readonly keys: ClusterKeys; readonly state: ClusterState; readonly isFirst: boolean } | undefined;
}

interface Admission extends ClusterFiles {
  readonly machine: Machine;
  readonly secret: string;
}

export async function saveClusterFiles(layout: Layout, { ca, certificate, view, master }: ClusterFiles): Promise<void> {
  await writeIfChanged(layout.ca, ca, 0o644);
  await writeIfChanged(layout.certificate, certificate);
  await writeJson(layout.view, view);
  // An interrupted run with another role or cluster may have left these files.
  const masterFiles = [
    [layout.clusterKeys, master?.keys],
    [layout.state, master?.state],
    [layout.seed, master?.isFirst ? master.state : undefined],
  ] as const;
  for (const [path, content] of masterFiles) await (content ? writeJson(path, content) : rm(path, { force: true }));
}

/** Writes the machine's files. The settings come last, because their presence means that the setup is complete. */
export async function saveAdmission(layout: Layout, options: EnrollmentOptions, admission: Admission): Promise<MachineConfig> {
  const { machine, secret, view } = admission;
  await saveClusterFiles(layout, admission);
  const { id, name, role, ip, ports, zookeeperId, joinedAtMs } = machine;
  const { supervisor, flags, hasDocker, restoredFrom } = options;
  const settings = { supervisor, flags, hasDocker, restoredFrom };
  const config: MachineConfig = {
    format: 1,
    id,
    name,
    role,
    ip,
    ports,
    zookeeperId,
    joinedAtMs,
    clusterId: view.clusterId,
    secret,
    ...settings,
  };
  await writeMachineConfig(layout, config);
  return config;
}
