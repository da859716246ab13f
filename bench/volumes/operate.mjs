import { setTimeout as sleep } from "node:timers/promises";

const operationTimeoutMs = 900_000;

/** Starts a volume operation, and waits for its end. */
export async function operate(api, request, onPoll, pollIntervalMs = 50) {
  const [{ id }] = (await api("/v2/volume-operations", request)).operations;
  for (const endMs = performance.now() + operationTimeoutMs; performance.now() < endMs; await sleep(pollIntervalMs)) {
    const { step, message, doneBytes } = await api(`/v2/volume-operations/${id}`);
    onPoll?.(step, doneBytes);
    if (step === "done") return;
    if (step === "failed") throw new Error(`The ${request.kind} failed: ${message}`);
  }
  throw new Error(`The ${request.kind} did not finish`);
}
