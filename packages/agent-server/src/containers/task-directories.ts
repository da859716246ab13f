import { resolve } from "node:path";
import { ownerTag } from "@mesolite/containers";
import type { AgentOptions } from "../agent-options.ts";

/** Returns the directories in which files belong to the users of tasks: sandboxes, volumes, secrets and cached downloads. */
export function taskDirectories({ core: { workDir }, runtimeDir, fetcher, info }: AgentOptions): readonly string[] {
  const disks = (info.resources ?? []).flatMap(({ disk }) => {
    const { path, mount } = disk?.source ?? {};
    return path?.root === undefined ? (mount?.root ?? []) : `${path.root}/volumes`;
  });
  return [
    ...["slaves", "containers", "volumes", ...disks].map((path) => resolve(workDir, path)),
    resolve(runtimeDir, `secrets-${ownerTag(workDir)}`),
    resolve(fetcher.cacheDir, ownerTag(workDir)),
  ];
}
