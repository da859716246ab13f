/** Applies what a project records about its values to a release, and updates that record. */
import type { ProjectOrigin } from "@mesolite/api";
import type { ApiRequestEvent } from "../messages.ts";
import { forbidden } from "../permissions/permissions.ts";
import { parentId } from "../runspec/path-id.ts";
import { filledFieldsAfter } from "../secrets/keep-variables.ts";
import { ownerAmong } from "../releases/shared-secret-files.ts";
import { maySupplySecret, suppliersAfter, suppliersOf } from "../secrets/suppliers.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { isWritten, secretChangeOf, type SentSecret } from "../releases/release-secrets.ts";
import type { Change } from "./request.ts";

interface Body {
  readonly secrets: readonly SentSecret[];
  readonly projects: Readonly<Record<string, ProjectOrigin>>;
}

/** Returns the handler of a release that keeps the secrets which its client may not replace. */
export function withRecordedValues(release: Change): Change {
  return function* (now, params, request) {
    const body = request.body as Body;
    const { secrets, record } = prepareValues(now.state, request, body);
    const prepared = yield* release(now, params, { ...request, body: { ...body, secrets } });
    const make: typeof prepared.make = (turn) => {
      const response = prepared.make(turn);
      if (response.status === 200) record(turn);
      return response;
    };
    return { ...prepared, make };
  };
}

function prepareValues(
  state: MarathonState,
  request: ApiRequestEvent,
  body: Body,
): Pick<Body, "secrets"> & { readonly record: (turn: Turn) => void } {
  const isAccepted = request.query["accept"]?.includes("otherValues") === true;
  const projects = Object.entries(body.projects).map(([id, origin]) => {
    const supply = { id, origin, principal: request.principal, isAccepted };
    // A request that changes no definition has not needed any permission.
    const mayRecord = !state.projects.get(id) || !forbidden(state, request, "update_apps", id);
    return { supply, mayRecord, before: suppliersOf(state, supply), own: new Map<string, boolean>() };
  });
  const secrets = body.secrets.map((one): SentSecret => {
    const { name, value, isInitial } = one;
    const project = projects.find(({ supply }) => supply.id === parentId(`/${name}`));
    if (!project || !value || project.supply.origin.definedSecrets?.includes(name) || (isInitial && state.secrets.has(name)))
      return one;
    const isFromOtherSupplier = !maySupplySecret(state, project.supply, project.before, name);
    const checked = { ...one, isFromOtherSupplier, meantFor: isAccepted ? undefined : ownerAmong(state, request, one.sameIn) };
    const change = secretChangeOf(state, checked);
    if (change !== "keep") project.own.set(name, isWritten({ change }));
    return checked;
  });
  const record = (turn: Turn): void => {
    for (const { supply, before, own } of projects.filter(({ mayRecord }) => mayRecord))
      turn.state.projects.update(turn, supply.id, {
        suppliers: suppliersAfter(turn, supply, before, own),
        filledFields: filledFieldsAfter(turn.state, supply.id, supply.origin),
      });
  };
  return { secrets, record };
}
