/** The unit of the member daemon, which `init` and `join` install and `leave` removes. */
import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import {
  adoptedAgent,
  findJava,
  layoutOf,
  mallocVariables,
  memberUnit,
  mesoliteCommand,
  quoted,
  stopOrder,
  type Systemd,
  unitOf,
  unitText,
} from "@mesolite/member-server/parts";

/** Installs and enables the unit, and restarts it, so that the daemon reads the new settings and runs the installed package. */
export async function startMemberUnit(systemd: Systemd, dir: string, { needsJava = false } = {}): Promise<void> {
  // The daemon must find the same Java as the preflight check, although systemd gives it another PATH.
  const java = needsJava ? await findJava() : undefined;
  const javaHome = java === undefined || java === "/usr/bin/java" ? undefined : dirname(dirname(java));
  const spec = {
    ...mesoliteCommand("member", "--dir", dir),
    env: { ...mallocVariables, ...(javaHome && { JAVA_HOME: javaHome }) },
  };
  // A data disk with the option `nofail` can be mounted late. An agent that started before that would find no volumes.
  const directories = [dir, ...stopOrder.map(layoutOf(dir).workDir), adoptedAgent(layoutOf(dir))?.workDir ?? []].flat();
  await systemd.install(memberUnit, unitText("member", spec, directories));
  await systemd.run("enable", "--quiet", memberUnit);
  await systemd.run("restart", memberUnit);
}

/** Whether the installed units belong to a machine in another directory. */
export function runsOtherMachine(systemd: Systemd, dir: string): boolean {
  const path = systemd.pathOf(memberUnit);
  return existsSync(path) && !readFileSync(path, "utf8").includes(` "--dir" ${quoted(dir).replaceAll("$", "$$$$")}\n`);
}

/** Stops and removes all units. Tasks keep running. */
export async function removeUnits(systemd: Systemd): Promise<void> {
  const isInstalled = (unit: string): boolean => existsSync(systemd.pathOf(unit));
  // The member daemon stops first, because it would start the others again.
  if (isInstalled(memberUnit)) await systemd.run("disable", "--now", "--quiet", memberUnit);
  const units = stopOrder.map(unitOf).filter(isInstalled);
  if (units.length > 0) await systemd.stop(...units);
  // This fails for a unit that is not loaded, which has nothing to reset.
  await systemd.run("reset-failed", ...units, memberUnit).catch(() => {});
  await systemd.remove([...units, memberUnit]);
}
