import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { ComponentName } from "@mesolite/api";
import { StartError } from "@mesolite/runtime";
import { identityOf, stopProcess } from "@mesolite/member-server/parts";
import type { FoundDaemon, MachineSurvey, SurveyRequest } from "./machine-survey.ts";
import { daemonText } from "./survey-lines.ts";
import { releaseMachine } from "./take-over-machine.ts";

type Request = Pick<SurveyRequest, "layout" | "systemd" | "report">;

/** Stops daemons in the given order, and keeps their units from starting again. Tasks keep running. It can be repeated. */
export async function stopDaemons(survey: MachineSurvey, names: readonly ComponentName[], request: Request): Promise<void> {
  const { systemd, report } = request;
  for (const daemon of names.flatMap((name) => survey.daemons.filter((one) => one.name === name))) {
    const { unit, process } = daemon;
    if (isRunning(daemon)) report(`Stopping ${daemonText(daemon)}`);
    if (unit !== undefined) {
      const path = dropInOf(request, unit);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, dropInText, { flush: true });
      await systemd.run("daemon-reload");
      await systemd.run("disable", "--quiet", unit);
      await systemd.run("stop", unit);
    }
    if (process) await stopProcess(process.identity);
    if (isRunning(daemon)) throw new StartError(`Cannot stop ${daemonText(daemon)}. Stop it, and run this command again`);
  }
}

/** A unit whose file is in /etc cannot be masked, and another unit or a package upgrade can start a disabled one. */
const dropInText = `# This machine was adopted, and mesolite.service runs its daemons.
[Unit]
AssertPathExists=!/

[Service]
KillMode=process
`;

function dropInOf({ systemd }: Request, unit: string): string {
  return systemd.pathOf(`${unit}.d/zz-mesolite-adopted.conf`);
}

function isRunning({ process }: FoundDaemon): boolean {
  return process !== undefined && identityOf(process.pid) === process.identity;
}

/** Undoes `stopDaemons` and `takeOverMachine`. @returns a line for each daemon that the operator must start */
export async function restartDaemons(survey: MachineSurvey, request: Request): Promise<string[]> {
  const { systemd } = request;
  await releaseMachine(survey, request);
  for (const { unit, isEnabled, process } of survey.daemons) {
    if (unit === undefined) continue;
    rmSync(dropInOf(request, unit), { force: true });
    await systemd.run("daemon-reload");
    if (isEnabled) await systemd.run("enable", "--quiet", unit);
    if (process) await systemd.run("start", unit);
  }
  const stopped = survey.daemons.filter((daemon) => daemon.unit === undefined && daemon.process && !isRunning(daemon));
  return [
    ...new Set(stopped.map((daemon) => `Start ${daemonText({ ...daemon, process: undefined })} with its previous command`)),
  ];
}
