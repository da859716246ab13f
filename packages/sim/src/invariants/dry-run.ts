import { InvariantError } from "@mesolite/base";
import { type ApiRequest, handleApi, type MarathonState, runToCompletion } from "@mesolite/marathon";

/** Checks that a dry run of a request has no side effects on Marathon's state, including its random number generator. */
export function checkDryRun(state: MarathonState, request: ApiRequest, nowMs: number): void {
  const before = textOf(state);
  const result = handleApi(state, { ...request, query: { ...request.query, dryRun: ["true"] } }, nowMs);
  if (result.kind !== "dryRun") return;
  const { status } = runToCompletion(runToCompletion(result.work).respond([]));
  const what = `a dry run of ${request.method} ${request.path}`;
  if (status >= 500) throw new InvariantError(`${what} returned status ${status}`);
  if (textOf(state) !== before) throw new InvariantError(`${what} changed the state`);
}

function textOf(state: MarathonState): string {
  return JSON.stringify([state, [...state.instances.all()]], (_key, value: unknown) =>
    value instanceof Map || value instanceof Set ? [...value] : value,
  );
}
