import type { Cause, WithoutText } from "@mesolite/api";
import { followsOwner } from "../deployments/follow-owner.ts";
import { worksBeside } from "../endpoints/endpoint-state.ts";
import { pendingMigration } from "../jobs/scheduled-apps.ts";
import { homeOfSidecars } from "../matching/sidecar-placement.ts";
import { VolumePlacement } from "../matching/volume-placement.ts";
import type { App } from "../runspec/app/app.ts";
import type { StoredJob } from "../runspec/job/run-spec.ts";
import { completionOf } from "../state/completions.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { runningOwners, sidecarsOf, vacantOwners } from "../state/sidecars.ts";

type LinkedCause = WithoutText<Extract<Cause, { kind: "waitsForApp" | "waitsForOwner" | "waitsForSidecar" }>>;

export function appCauses(state: MarathonState, { run: { app: appId }, managedBy, base }: StoredJob): LinkedCause[] {
  if (appId === undefined) return [];
  const app = state.root.apps.get(appId);
  if (app && !(managedBy && state.jobs.heldApps.has(appId))) return [];
  return [{ kind: "waitsForApp", appId, migration: app && pendingMigration(state, app)?.id, runsPrevious: !!app && !!base }];
}

export function sidecarCauses(state: MarathonState, app: App, waitsForOffers: boolean): LinkedCause[] {
  if (app.sidecar) {
    const host = vacantOwners(state, app)[0]?.agent?.host;
    const { complete = 0, failed = 0 } = completionOf(state, app) ?? {};
    const lacksOwner =
      followsOwner(app) &&
      host === undefined &&
      state.instances.tallyOf(app.id).counted + complete + failed < instancesOf(state, app);
    return waitsForOffers || lacksOwner ? [{ kind: "waitsForOwner", ownerId: app.sidecar.of, host }] : [];
  }
  const sidecars = sidecarsOf(state, app.id);
  if (!sidecars[0]) return [];
  const home = waitsForOffers ? homeOfSidecars(state, new VolumePlacement(state), app) : undefined;
  if (home) return [{ kind: "waitsForSidecar", sidecarId: sidecars[0].id, host: home.host }];
  return sidecars
    .filter((one) => followsOwner(one) && runningOwners(state, one).some((owner) => !worksBeside(state, one, owner, Infinity)))
    .map(({ id }) => ({ kind: "waitsForSidecar", sidecarId: id }));
}
