/** Changes to the daemon flags that a machine has stored. */
import { movedValue } from "@mesolite/membership";
import type { MachineConfig } from "@mesolite/member-server/parts";

type Flags = MachineConfig["flags"];

/** Returns the stored flags that `next` does not set, as they are typed after `--`. */
export function droppedFlags(stored: Flags, next: Flags): string[] {
  const nameOf = (word: string): string => word.replace(/^--(no-|disable_)?|=.*/gs, "").toLowerCase();
  return (Object.keys(stored) as (keyof Flags)[]).flatMap((daemon) => {
    const kept = new Set(next[daemon]?.map(nameOf));
    return (stored[daemon] ?? []).filter((word) => !kept.has(nameOf(word))).map((word) => `--${daemon}.${word.slice(2)}`);
  });
}

/** Replaces the machine's address in flags such as `--proxy.admin_ip`. */
export function withAddress(flags: Flags, previous: string, next: string): Flags {
  const update = (word: string): string => {
    const [, name = "", value] = /^--(\w+)=(.*)$/.exec(word) ?? [];
    return value === undefined ? word : `--${name}=${movedValue(name, value, previous, next)}`;
  };
  return Object.fromEntries(Object.entries(flags).map(([daemon, words]) => [daemon, words.map(update)]));
}
