import type { SkippedApp } from "@mesolite/api";
import { isEvacuating } from "../evacuation/drain-marks.ts";
import { restartsOf } from "../history/restarts.ts";
import { counts, isNew } from "../model/instance.ts";
import { maxConcurrentInstances } from "../model/replace.ts";
import { mobilityOf } from "../relocation/mobility.ts";
import { servesFromMs } from "../relocation/plan-relocation.ts";
import type { App } from "../runspec/app/app.ts";
import { familyOf } from "../state/sidecars.ts";
import type { ReadContext } from "../turn.ts";

/** Returns why no instance of the app may move now. The plan and the start of each move both use this check. */
export function obstacleOf(now: ReadContext, app: App): SkippedApp["reason"] | undefined {
  const { state } = now;
  const { method, isStateless } = mobilityOf(app);
  if (method === "everyAgent") return "onEveryAgent";
  if (familyOf(state, app).length > 0) return "sidecar";
  if (!isStateless || state.instances.countWhere(app.id, ({ task }) => task?.layerData !== undefined) > 0) return "volumes";
  if (method === "stopFirst") return "instanceNumbers";
  if (state.deployments.hasApp(app.id)) return "deployment";
  if (maxConcurrentInstances(app) <= app.instances) return "upgradeStrategy";
  if (isEvacuating(now, app.id)) return "evacuation";
  if (restartsOf(state, app, now.nowMs).isCrashing) return "notSteady";
  if (state.instances.tallyOf(app.id).counted !== app.instances) return "notSteady";
  const steady = state.instances.countWhere(
    app.id,
    (one) => counts(one) && isNew(app, one) && servesFromMs(state, one) < Infinity,
  );
  return steady === app.instances ? undefined : "notSteady";
}
