import { type ApiRequest, jsonReply, textReply } from "@mesolite/http-api";
import { isPersistentVolume, isUnreserved, type Resource, scalarTotal } from "@mesolite/resources";
import { volumePath } from "../../containers/task-volumes.ts";
import { totalOf } from "../../resources/checkpoint.ts";
import { agentIdOf } from "../../state/agent-state.ts";
import type { ApiResult, VolumesResult } from "../api-result.ts";
import type { ApiContext } from "../context.ts";
import { allocated } from "../views/state-view.ts";

/** Handles GET /monitor/volumes. A volume may have no container, so the caller must be allowed to view all of them. */
export function volumesView({ query }: ApiRequest, { state, viewer }: ApiContext): ApiResult {
  const refusal = viewer.refusalOfAll("view_containers");
  if (refusal !== undefined) return textReply(403, refusal);
  const { resources, steps } = state.kept;
  const volumes = resources
    .filter(isPersistentVolume)
    .map((volume) => ({ volume, path: volumePath(state.config.workDir, volume) }))
    .filter(({ path }) => !steps.some((step) => step.path === path)); // The directory has not been created yet.
  const [total, used] = [unreservedDisks(totalOf(state)), unreservedDisks(allocated(state))];
  const finish: VolumesResult["finish"] = (sizes, contents, files, diskProblemOf) => {
    const reports = volumes.map(({ volume, path }) => {
      const [disk, size] = [rootOf(volume), sizes.get(path)];
      const content = contents.get(path);
      const hasVerdict = content === "diverged" || content === "unchanged";
      return {
        id: volume.disk?.persistence?.id,
        sizeMiB: volume.scalar?.value,
        freeMiB: Math.max(0, (total.get(disk) ?? 0) - (used.get(disk) ?? 0)),
        disk,
        usedMiB: typeof size === "number" ? roundedMiB(size) : undefined,
        isMissing: size === "missing" || undefined,
        diskProblem: size === "missing" ? diskProblemOf?.(path) : undefined,
        content: hasVerdict ? "outdated" : content,
        isDiverged: hasVerdict ? content === "diverged" : undefined,
        files: files?.get(path),
      };
    });
    return jsonReply(JSON.stringify({ agentId: agentIdOf(state), volumes: reports }));
  };
  return { kind: "volumes", paths: volumes.map(({ path }) => path), isFresh: query.get("fresh") === "true", finish };
}

/** Rounds up, so that data that exceeds a size never appears to fit. */
function roundedMiB(bytes: number): number {
  const steps = bytes < 2 ** 20 ? 1000 : 10;
  return Math.ceil((steps * bytes) / 2 ** 20) / steps;
}

function unreservedDisks(resources: readonly Resource[]): ReadonlyMap<string | undefined, number> {
  const byRoot = new Map<string | undefined, number>();
  for (const one of resources.filter(isUnreserved))
    byRoot.set(rootOf(one), (byRoot.get(rootOf(one)) ?? 0) + (scalarTotal([one], "disk") ?? 0));
  return byRoot;
}

function rootOf({ disk }: Resource): string | undefined {
  return disk?.source?.path?.root ?? disk?.source?.mount?.root;
}
