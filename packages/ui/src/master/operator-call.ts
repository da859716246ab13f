import { useRequest, type UserRequest } from "../shared/use-request.ts";
import { master } from "./client.ts";

/** A call of the operator API, as in `{ type: "DRAIN_AGENT", drain_agent: {…} }`. */
export interface OperatorCall {
  readonly type: string;
  readonly [member: string]: unknown;
}

/**
 * Sends calls to the master in sequence and fails on the first one that is rejected. The resulting changes arrive through the
 * stream.
 */
export function useOperatorCalls(done: () => void): UserRequest<void, readonly OperatorCall[]> {
  return useRequest(sendCalls, done);
}

export async function sendCalls(calls: readonly OperatorCall[]): Promise<void> {
  for (const call of calls) await master.connection.request("POST", "/api/v1", { body: call });
}
