/**
 * Provides volumes to a process container. The container shares the host's root file system, so host paths appear in the sandbox
 * as symlinks. The links are created as the task's user. If the agent created them with its own privileges, an existing symlink
 * in the sandbox (including another volume) could redirect the write to any path on the host.
 */
import { isAbsolute, join } from "node:path";
import { type ContainerVolume, err, ok, type Result, shellWord } from "@mesolite/base";
import type { ScriptRunner } from "../../process/script-runner.ts";
import { systemPath } from "../../process/system-program.ts";
import { insideSandbox } from "../../sandbox/create-sandbox.ts";
import type { Isolator, PreparedContainer } from "../isolator.ts";

export function filesystemIsolator(runner: ScriptRunner): Isolator {
  return { prepare: (container) => linkVolumes(container, runner) };
}

async function linkVolumes({ spec, sandbox, user, signal }: PreparedContainer, runner: ScriptRunner): Promise<Result<void>> {
  for (const volume of spec.volumes) {
    const command = linkCommand(volume, sandbox.directory);
    if (!command.ok) return command;
    if (command.value === undefined) continue;
    const { directory: cwd, stdout, stderr } = sandbox;
    const tool = {
      command: { kind: "shell" as const, value: command.value },
      environment: { PATH: systemPath() },
      cwd,
      user,
      stdout,
      stderr,
    };
    const outcome = await runner.runTool(tool, signal);
    if (outcome.kind === "aborted") return err("the container was killed before it started");
    if (outcome.status !== 0) {
      const who = user === undefined ? "" : ` as user "${user.name}"`;
      return err(
        `could not link volume ${volume.containerPath} into the sandbox${who} (exit status ${outcome.status}); see stderr in the sandbox`,
      );
    }
  }
  return ok(undefined);
}

/**
 * Returns a shell command to run in the sandbox, or undefined if there is nothing to link. An existing file at that path is left
 * unchanged.
 */
function linkCommand(volume: ContainerVolume, sandbox: string): Result<string | undefined> {
  const { containerPath, hostPath } = volume;
  if (hostPath === undefined) return err(`volume ${containerPath} has no host path; process containers can only link host paths`);
  const target = isAbsolute(hostPath) ? hostPath : join(sandbox, hostPath);
  if (containerPath === target) return ok(undefined);
  const path = insideSandbox(sandbox, containerPath);
  if (path === undefined)
    return err(`volume ${containerPath} is outside the sandbox; use a relative container path, or an image`);
  const link = shellWord(`.${path.slice(sandbox.length)}`.replace(/\/$/, ""));
  // Fail if something already exists at the link's path. Otherwise, the task would write there instead of to the persistent
  // volume, and its data would be deleted with the sandbox.
  if (volume.isPersistent)
    return ok(`[ ! -e ${link} ] && [ ! -L ${link} ] && mkdir -p "$(dirname ${link})" && ln -s ${shellWord(target)} ${link}`);
  return ok(`[ -e ${link} ] || [ -L ${link} ] || { mkdir -p "$(dirname ${link})" && ln -s ${shellWord(target)} ${link}; }`);
}
