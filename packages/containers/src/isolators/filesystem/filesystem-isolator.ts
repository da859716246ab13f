/**
 * Volumes of a process container: host paths appear in the sandbox as links, for it shares the host's root. The links are made as the
 * task's user. The agent's own rights would follow whatever links the sandbox holds, those of other volumes included, to anywhere.
 */
import { isAbsolute, join } from "node:path";
import { err, ok, type ContainerVolume, type Result } from "@mesolite/base";
import type { ScriptRunner } from "../../process/script-runner.ts";
import { shellQuote } from "../../process/shell-quote.ts";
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

/** Shell text, to be run in the sandbox; undefined when there is nothing to link. What stands there already is left as it is. */
function linkCommand(volume: ContainerVolume, sandbox: string): Result<string | undefined> {
  const { containerPath, hostPath } = volume;
  if (hostPath === undefined) return err(`volume ${containerPath} has no host path; process containers can only link host paths`);
  const target = isAbsolute(hostPath) ? hostPath : join(sandbox, hostPath);
  if (containerPath === target) return ok(undefined);
  const path = insideSandbox(sandbox, containerPath);
  if (path === undefined)
    return err(`volume ${containerPath} is outside the sandbox; use a relative container path, or an image`);
  const link = shellQuote(`.${path.slice(sandbox.length)}`.replace(/\/$/, ""));
  // Whatever else stood in the place of a persistent volume would be taken for it, and be lost with the sandbox.
  if (volume.isPersistent)
    return ok(`[ ! -e ${link} ] && [ ! -L ${link} ] && mkdir -p "$(dirname ${link})" && ln -s ${shellQuote(target)} ${link}`);
  return ok(`[ -e ${link} ] || [ -L ${link} ] || { mkdir -p "$(dirname ${link})" && ln -s ${shellQuote(target)} ${link}; }`);
}
