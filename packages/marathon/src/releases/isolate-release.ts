import { ok } from "@mesolite/base";
import { isolated } from "../deployments/deferred-isolation.ts";
import { cancelIfActive } from "../deployments/roll-back.ts";
import { type Edit, updateRoot } from "../deployments/update-root.ts";
import { errorResponseOf } from "../refusal.ts";
import { ancestorsOf } from "../runspec/path-id.ts";
import type { Sliced } from "../slices.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { prepareAmendment } from "./record-releases.ts";

/**
 * Prepares the second step of a move to the cluster network. The deployment keeps its ID, so that its release and its clients wait
 * for both steps.
 * @returns a function that applies the prepared change
 */
export function* prepareIsolation(now: ReadContext, deploymentId: string): Sliced<(turn: Turn) => void> {
  const first = now.state.deployments.get(deploymentId);
  const isolates = first?.plan.isolates;
  if (!first || !isolates) return () => {};
  const edit: Edit = function* ({ apps, before, version }) {
    const versionInfo = { lastScalingAt: version, lastConfigChangeAt: version };
    for (const deferred of isolates) {
      const app = before.apps.get(deferred.appId);
      if (app?.networks[0]?.mode === "container") apps.set(app.id, { ...isolated(app, deferred), version, versionInfo });
      yield 0.2;
    }
    return ok(undefined);
  };
  const { prepared, make } = yield* updateRoot(now, edit, { by: "marathon", force: true, secondStepOf: first });
  const amendments: ((turn: Turn) => void)[] = [];
  for (const groupId of new Set(isolates.flatMap(({ appId }) => ancestorsOf(appId))))
    if (prepared.ok) amendments.push(yield* prepareAmendment(now.state, groupId, prepared.value));
  return (turn) => {
    const result = turn.onBehalfOf(first.plan.principal, () => make(turn));
    if (result.ok) for (const amend of amendments) amend(turn);
    else {
      const message = `the services were not isolated. ${errorResponseOf(result.error).message}`;
      cancelIfActive(turn, deploymentId, { code: "stepFailed", message });
    }
  };
}
