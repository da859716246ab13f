/** Creates the network namespace of a container that has no engine. */
import { existsSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { err, type Result } from "@mesolite/base";
import { runTool } from "../run-tool.ts";

/** As in a Docker container, any user may listen on any port, and send pings. A machine that is a container may forbid that. */
const settings = "cd /proc/sys/net/ipv4; echo 0 > ip_unprivileged_port_start; echo 0 2147483647 > ping_group_range; :";

/** @param file becomes the mount point that keeps the namespace */
export async function createNamespace(file: string): Promise<Result<unknown>> {
  // An agent that died during a launch has left this namespace. Its interface would disappear too late for the new one.
  if (existsSync(file)) {
    await runTool("nsenter", [`--net=${file}`, "ip", "link", "delete", "eth0"]);
    await unmountNamespace(file);
  }
  writeFileSync(file, "");
  const created = await runTool("unshare", [`--net=${file}`, "/bin/sh", "-c", settings]);
  return created.ok ? created : err(`cannot create a network namespace: ${created.error}`);
}

/** The namespace stays while it has a process. Returns false if the file remains. */
export async function unmountNamespace(file: string): Promise<boolean> {
  // After a reboot, the file is no longer a mount point.
  if (existsSync(file)) await runTool("umount", ["-n", "--lazy", file]);
  return rm(file, { force: true }).then(
    () => true,
    () => false,
  );
}
