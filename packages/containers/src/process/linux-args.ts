import { type LinuxSettings, shellWord } from "@mesolite/base";
import { systemProgram } from "./system-program.ts";
import type { SystemUser } from "../sandbox/system-user.ts";

/**
 * Returns the command prefix that sets the user, capabilities and resource limits, if there are any. It uses prlimit and setpriv
 * from util-linux, which every host has.
 */
export function linuxArgs(
  { capabilities, limits = [], isConfined }: LinuxSettings,
  user: SystemUser | undefined,
): readonly string[] {
  const limited =
    limits.length === 0
      ? []
      : [shellWord(systemProgram("prlimit")), ...limits.map(({ name, soft, hard }) => `--${name}=${soft}:${hard}`)];
  const identity = [
    ...(user ? userArgs(user) : []),
    ...(capabilities ? capabilityArgs(capabilities, user?.uid ?? 0) : []),
    ...(isConfined ? ["--no-new-privs"] : []),
  ];
  return [...limited, ...(identity.length === 0 ? [] : [shellWord(systemProgram("setpriv")), ...identity, "--"])];
}

function userArgs({ uid, gid, groups }: SystemUser): readonly string[] {
  const others = groups.length === 0 ? ["--clear-groups"] : [`--groups=${groups.join(",")}`];
  return [`--reuid=${uid}`, `--regid=${gid}`, ...others];
}

/**
 * Returns the `setpriv` arguments that set a command's capabilities. Root regains the whole bounding set on every exec. The noroot
 * securebit is therefore set if root is to have fewer effective capabilities than the bounding set.
 */
function capabilityArgs({ effective, bounding }: NonNullable<LinuxSettings["capabilities"]>, uid: number): readonly string[] {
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
