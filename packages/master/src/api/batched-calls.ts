import { err, ok, type Result } from "@mesolite/base";
import { badRequest, decodeMessage, header, type ApiRequest, type HttpReply, recordType } from "@mesolite/http-api";
import { RecordDecoder, scheduler } from "@mesolite/wire";
import type { SchedulerCalled } from "../protocol/inbound.ts";
import { schedulerCallProblem } from "../protocol/validate-call.ts";

/**
 * A header that informs schedulers that they may batch acknowledgements in one RecordIO request. Mesos does not support this.
 * When thousands of tasks start together, acknowledging each update in a separate request costs more than the rest of the launch.
 */
export const batchedCallsHeader = { "Accept-Post": recordType };

/**
 * The maximum number of calls in one batch. Parsing this many calls takes about 10 ms, and other requests should not be blocked
 * for longer.
 */
const maxCalls = 5_000;
/** The body is decoded in chunks of this size, because it may contain millions of records that are not valid calls. */
const chunkBytes = 65_536;

/** @returns undefined when the body is a single call */
export function batchedCalls(request: ApiRequest): Result<readonly SchedulerCalled[], HttpReply> | undefined {
  if (header(request, "content-type") !== recordType) return undefined;
  const calls: SchedulerCalled[] = [];
  const decoder = new RecordDecoder();
  for (let at = 0; at < request.body.length; at += chunkBytes) {
    const { records, error } = decoder.push(request.body.subarray(at, at + chunkBytes));
    for (const record of records) {
      const call = callOf(record, request);
      if (!call.ok) return call;
      calls.push(call.value);
      if (calls.length > maxCalls) return err(badRequest(`A request can contain at most ${maxCalls} calls`));
    }
    if (error) return err(badRequest(error.message));
  }
  return calls.length > 0 && decoder.atBoundary
    ? ok(calls)
    : err(badRequest("The last record in the request body is incomplete"));
}

function callOf(record: Uint8Array, request: ApiRequest): Result<SchedulerCalled, HttpReply> {
  const decoded = decodeMessage(header(request, "message-content-type"), record, scheduler.Call);
  if (!decoded.ok) return decoded;
  const call = decoded.value;
  const problem = call.type === "ACKNOWLEDGE" ? schedulerCallProblem(call) : "Only ACKNOWLEDGE calls can be batched";
  if (problem !== undefined) return err(badRequest(`Failed to validate scheduler::Call: ${problem}`));
  const { requestId, principal } = request;
  return ok({ kind: "schedulerCall", requestId, streamId: header(request, "mesos-stream-id"), call, principal });
}
