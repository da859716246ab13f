import { appPolicyOf } from "@mesolite/http-api";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { fixedRole } from "../runspec/app/validate-resident.ts";
import { violation, type Violation } from "../runspec/failure.ts";
import type { Root, RootChange } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type MountedVolume, mountedVolumes, requestFor } from "./mounted-volumes.ts";
import { allVolumes } from "./list-volumes.ts";
import { limitMiB } from "./volume-sizes.ts";
import { machineOf } from "../model/volume-operation.ts";

/** An app may have thousands of volumes with the same problem. */
const maxProblems = 5;

/** Rejects the new sizes that the existing volumes cannot get, so that no task stops for them. */
export function* validateResizes(state: MarathonState, root: Root, { apps }: RootChange): Sliced<readonly Violation[]> {
  const next = { ...state, root };
  const found: Violation[] = [];
  const resized = new Map<string, MountedVolume & { readonly path: string }>();
  for (const { before, after } of Object.values(apps)) {
    if (!after?.container?.volumes.length) continue;
    if (before && !isResident(before) && isResident(after)) found.push(...roleProblems(state, after));
    const suspended = before?.instances === 0 ? state.instances.ofApp(after.id) : undefined;
    for (const mounted of mountedVolumes(next, after, suspended)) {
      const { volume, wantedMiB, app } = mounted;
      const old = requestFor(state, before, volume)?.wantedMiB;
      const limitIn = (spec: App | null): number => limitMiB(wantedMiB, volume.containerPath, (app && spec) ?? undefined);
      if (old !== undefined && (old !== wantedMiB || limitIn(before) !== limitIn(after)))
        resized.set(volume.uuid, { ...mounted, path: after.pod ? "/volumes" : "/container/volumes" });
    }
    yield 0.2;
  }
  const growth = new Map<string, number>();
  for (const mounted of [...resized.values()].sort((a, b) => a.wantedMiB - a.sizeMiB - (b.wantedMiB - b.sizeMiB))) {
    const problem = resizeProblem(state, mounted, growth);
    if (problem !== undefined && found.push(violation(mounted.path, problem)) >= maxProblems) break;
  }
  return found;
}

/** An update that has dropped the last volume may not have replaced all instances yet. */
function roleProblems({ instances }: MarathonState, app: App): readonly Violation[] {
  const other = instances.ofApp(app.id).find(({ reservation, role }) => reservation && role !== app.role);
  return other ? [fixedRole(other.role)] : [];
}

/** @param growth by agent and disk, and by role, what the other volumes of the same change take. This volume is added. */
export function resizeProblem(
  state: MarathonState,
  { owner, volume, app, sizeMiB, wantedMiB, isWholeDisk, isLost }: MountedVolume,
  growth = new Map<string, number>(),
): string | undefined {
  if (isLost) return undefined;
  const { volumes, root } = state;
  const { uuid, name, containerPath } = volume;
  const subject = `the volume ${name ?? `"${containerPath}" of ${owner.appId}`} on ${machineOf(owner.agent)}`;
  if (isWholeDisk)
    return wantedMiB > sizeMiB ? `${subject} cannot grow, because it has a whole disk of ${sizeMiB} MiB` : undefined;
  const report = volumes.reports.get(uuid);
  const limit = limitMiB(wantedMiB, containerPath, app);
  if (report?.usedMiB === undefined) {
    if (limit < limitMiB(sizeMiB, containerPath, app && root.apps.get(app.id)))
      return `${subject} cannot get a lower limit, because its agent has not reported the size of its data. Retry when "mesolite volumes" shows the used space`;
  } else if (report.usedMiB > limit)
    return `${subject} has ${Math.ceil(report.usedMiB)} MiB of data, which does not fit in ${limit} MiB. Choose a larger size, or delete data first`;
  if (!report) return undefined;
  const key = `${report.agentId} ${report.disk ?? ""}`;
  const takenMiB = growth.get(key) ?? 0;
  const maxMiB = report.sizeMiB + report.freeMiB - takenMiB;
  if (wantedMiB > maxMiB)
    return `${subject} can grow to at most ${Math.floor(maxMiB)} MiB, because its agent has no more unreserved disk. Choose a smaller size, or move it first with "mesolite volumes move ${owner.appId}"`;
  const ofTeamMiB = growth.get(owner.role) ?? 0;
  const allowedMiB = report.sizeMiB + Math.max(0, teamRoomMiB(state, owner) - ofTeamMiB);
  if (wantedMiB > allowedMiB)
    return `${subject} can grow to at most ${Math.floor(allowedMiB)} MiB, because the volumes of its team reserve the rest of the team's disk limit. Choose a smaller size, delete unused volumes, or ask an administrator to raise the limit`;
  growth.set(key, takenMiB + wantedMiB - report.sizeMiB).set(owner.role, ofTeamMiB + wantedMiB - report.sizeMiB);
  return undefined;
}

/** Returns the part of a team's enforced disk limit that its volumes do not reserve. */
export function teamRoomMiB(state: MarathonState, { appId, role }: MountedVolume["owner"]): number {
  const policy = appPolicyOf(state.config.acls, appId)?.policy;
  if (!policy?.enforces_disk_limit || policy.role !== role) return Infinity;
  let roomMiB = policy.task_limits?.["disk"] ?? Infinity;
  for (const volume of allVolumes(state)) if (volume.role === role) roomMiB -= state.volumes.reports.get(volume.id)?.sizeMiB ?? 0;
  return roomMiB;
}
