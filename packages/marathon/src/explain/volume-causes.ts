import { teamRoomMiB } from "../volumes/validate-resizes.ts";
import type { Cause, WithoutText } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type MountedVolume, mountedVolumes } from "../volumes/mounted-volumes.ts";
import { limitMiB, usageOf } from "../volumes/volume-sizes.ts";
import { dataCauses } from "./data-causes.ts";

export type VolumeProblem = WithoutText<Extract<Cause, { kind: "waitsForData" | "volumeNearlyFull" }>>;
type SizeCause = WithoutText<Extract<Cause, { kind: "volumeNearlyFull" | "volumeKeepsSize" }>>;

/** Returns a volume of the app that is lost, or else one that is nearly full. */
export function volumeProblemOf(state: MarathonState, app: App, nowMs: number): VolumeProblem | undefined {
  if (!app.container?.volumes.some(({ persistent, named }) => persistent ?? named)) return undefined;
  const lost = dataCauses(state, app, false, nowMs).find(({ why }) => why === "missing");
  return lost ?? sizeCauses(state, app).find((cause) => cause.kind === "volumeNearlyFull");
}

/** Reports the sizes that need attention. All instances get the same size, so only the fullest one of each path is listed. */
export function sizeCauses(state: MarathonState, app: App): SizeCause[] {
  const usedOf = ({ volume }: MountedVolume): number => state.volumes.reports.get(volume.uuid)?.usedMiB ?? 0;
  const all = mountedVolumes(state, app);
  const { scheduled, running } = state.instances.tallyOf(app.id);
  const isSettled = running > 0 && scheduled === 0 && !state.deployments.hasApp(app.id);
  const [full, differing] = [new Map<string, SizeCause>(), new Map<string, SizeCause>()];
  for (const mounted of all.filter(({ isLost }) => !isLost).sort((a, b) => usedOf(a) - usedOf(b))) {
    const { owner, volume, sizeMiB, wantedMiB, isWholeDisk } = mounted;
    const { uuid, name, containerPath } = volume;
    const [limit, requestedMiB] = [sizeMiB, wantedMiB].map((size) => finite(limitMiB(size, containerPath, mounted.app)));
    const target = name ?? (all.length === 1 ? app.id : uuid.slice(0, 8));
    const fields = { volumeId: uuid, volume: name ?? containerPath, target, host: owner.agent.host, sizeMiB: limit };
    if (usageOf(state.volumes, volume, mounted.app).isNearlyFull) {
      const [usedMiB, isCompose] = [usedOf(mounted), isComposeService(app)];
      const roomMiB = teamRoomMiB(state, owner);
      const suggestedMiB = largerSize(sizeMiB, usedMiB, Math.min(roomMiB, state.volumes.reports.get(uuid)?.freeMiB ?? 0));
      const isAtTeamLimit = largerSize(sizeMiB, usedMiB, roomMiB) === undefined || undefined;
      full.set(containerPath, { kind: "volumeNearlyFull", ...fields, usedMiB, suggestedMiB, isAtTeamLimit, isCompose });
    }
    if (isSettled && !isWholeDisk && limit !== requestedMiB)
      differing.set(containerPath, { kind: "volumeKeepsSize", ...fields, requestedMiB });
  }
  return [...full.values(), ...differing.values()];
}

/** Doubles the size if the agent has room. A size that would be nearly full again is not worth a restart. */
function largerSize(sizeMiB: number, usedMiB: number, freeMiB: number): number | undefined {
  const larger = Math.floor(Math.min(2 * Math.max(sizeMiB, usedMiB), sizeMiB + freeMiB));
  return larger >= 1.25 * usedMiB ? larger : undefined;
}

function finite(limit: number): number | undefined {
  return limit === Infinity ? undefined : limit;
}
