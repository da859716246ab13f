import type { LinuxSettings } from "@mesolite/base";
import { shellWord } from "./shell-quote.ts";
import { systemProgram } from "./system-program.ts";
import type { SystemUser } from "./system-user.ts";

/**
 * The words before a command that give it its user, capabilities and limits, as far as it has any: programs that end in running it.
 * All of util-linux, as on every machine.
 */
export function linuxWords({ capabilities, limits = [] }: LinuxSettings, user: SystemUser | undefined): readonly string[] {
  const limited =
    limits.length === 0
      ? []
      : [shellWord(systemProgram("prlimit")), ...limits.map(({ name, soft, hard }) => `--${name}=${soft}:${hard}`)];
  const identity = [...(user ? userWords(user) : []), ...(capabilities ? capabilityWords(capabilities, user?.uid ?? 0) : [])];
  return [...limited, ...(identity.length === 0 ? [] : [shellWord(systemProgram("setpriv")), ...identity, "--"])];
}

function userWords({ uid, gid, groups }: SystemUser): readonly string[] {
  const others = groups.length === 0 ? ["--clear-groups"] : [`--groups=${groups.join(",")}`];
  return [`--reuid=${uid}`, `--regid=${gid}`, ...others];
}

/** Root gets all of the bounding set with every program that it runs, unless that is switched off for it. */
function capabilityWords({ effective, bounding }: NonNullable<LinuxSettings["capabilities"]>, uid: number): readonly string[] {
  const only = (names: readonly string[]): string => ["-all", ...names.map((name) => `+${name}`)].join(",");
  if (!effective) return [`--bounding-set=${only(bounding)}`];
  const isLess = effective.length < bounding.length;
  return [
    ...(uid === 0 && isLess ? ["--securebits=+noroot,+noroot_locked"] : []),
    `--bounding-set=${only(bounding)}`,
    `--inh-caps=${only(effective)}`,
    `--ambient-caps=${only(effective)}`,
  ];
}
