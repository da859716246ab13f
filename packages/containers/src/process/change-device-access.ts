import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { oneLine, shellWord } from "@mesolite/base";
import type { Cgroups } from "../cgroup/cgroups.ts";
import type { DeviceAccess } from "../launch-plan.ts";
import { type ContainerIdentity, isSupervisor } from "./container-processes.ts";
import { deviceNumberOf, type GuardedDevices, writeRules } from "./device-access.ts";
import { systemPath } from "./system-program.ts";

/**
 * Changes the access of a running container. Devices that are already open stay open.
 * @throws an error with a user-facing message
 */
export async function changeDeviceAccess(
  container: ContainerIdentity,
  { by, paths }: GuardedDevices,
  access: DeviceAccess,
  cgroups: Cgroups | undefined,
): Promise<void> {
  const present = paths.filter((path) => deviceNumberOf(path) !== undefined);
  if (by === "cgroup") {
    if (!cgroups) throw new Error("the container was started with cgroups, but the agent no longer uses them");
    return writeRules(cgroups, container.containerId, present, access);
  }
  if (!isSupervisor(container)) return; // The container has exited, and its pid may belong to another process by now.
  const script = present.map((path) => `mount -n -o remount,bind,${access[path] ? "dev" : "nodev"} ${shellWord(path)}`);
  const args = ["--target", `${container.pid}`, "--mount", "--root", "/bin/sh", "-ec", script.join("\n")];
  try {
    await promisify(execFile)("nsenter", args, { env: { PATH: systemPath() }, timeout: 30_000 });
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    if (isSupervisor(container)) throw new Error(oneLine(stderr || message, 300), { cause: error });
  }
}
