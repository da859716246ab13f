import type { Cause, WithoutText } from "@mesolite/api";
import { unreachable } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export type NamedVolumeCause = WithoutText<Extract<Cause, { kind: "namedVolume" }>>;

/** Says why only some agents are considered for a definition. */
export function volumePlacementCauses({ volumes }: Pick<MarathonState, "volumes">, spec: App): NamedVolumeCause[] {
  const names = volumeNamesOf(spec);
  const name = names.find((one) => volumes.named.has(one)) ?? names[0];
  if (name === undefined) return [];
  const host = volumes.named.get(name)?.agent.host;
  return [{ kind: "namedVolume", name, host, why: host === undefined ? "new" : "pinned" }];
}

export function namedVolumeText({ name, why, host, other }: NamedVolumeCause): string {
  switch (why) {
    case "new":
      return `the volume ${name} does not exist yet. It is created on an agent that meets the constraints of all its users and has their other volumes`;
    case "pinned":
      return `the tasks can run only on ${host}, which has the volume ${name}. If that machine is drained, run "mesolite undrain ${host}". To use another machine, run "mesolite volumes move ${name}"`;
    case "lost":
      return `the volume ${name} on ${host} is missing. Restore it with "mesolite volumes restore ${name}", or delete it to start with an empty one`;
    case "copies":
      return `several copies of the volume ${name} were found, and none is known to be current. List them with "mesolite volumes", and delete all but one`;
    case "role":
      return `the volume ${name} is reserved for the role ${other}, and only tasks of that role can mount it`;
    case "split":
      return `the volume ${name} is on ${host}, but the volume ${other} is on another machine. Bring them together with "mesolite volumes move ${other} --to ${host}"`;
    case "resizing":
      return `the volume ${name} is being resized, which waits for all its users to stop`;
    case "previousWriter":
      return `a task of a removed or replaced definition may still be writing to the volume ${name} on ${host}. The next writer starts when that task has ended`;
    default:
      return unreachable(why);
  }
}
