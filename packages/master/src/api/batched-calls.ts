import { err, ok, type Result } from "@mesolite/base";
import { badRequest, decodeMessage, header, type ApiRequest, type HttpReply, recordType } from "@mesolite/http-api";
import { RecordDecoder, scheduler } from "@mesolite/wire";
import type { SchedulerCalled } from "../protocol/inbound.ts";
import { schedulerCallProblem } from "../protocol/validate-call.ts";

/**
 * By which a scheduler learns that it may send several acknowledgements in one request, as RecordIO. The original takes none so: when thousands
 * of tasks begin at once, a request for each of their updates is more work than all the rest of their launch.
 */
export const severalCallsHeader = { "Accept-Post": recordType };

/** To read them takes some 10 ms, which nobody else may have to wait longer. */
const mostCalls = 5_000;
/** Looked at together: a body may promise millions of records that are no calls. */
const pieceBytes = 65_536;

/** @returns undefined when the body is a single call */
export function severalCalls(request: ApiRequest): Result<readonly SchedulerCalled[], HttpReply> | undefined {
  if (header(request, "content-type") !== recordType) return undefined;
  const calls: SchedulerCalled[] = [];
  const decoder = new RecordDecoder();
  for (let at = 0; at < request.body.length; at += pieceBytes) {
    const { records, error } = decoder.push(request.body.subarray(at, at + pieceBytes));
    for (const record of records) {
      const call = callOf(record, request);
      if (!call.ok) return call;
      calls.push(call.value);
      if (calls.length > mostCalls) return err(badRequest(`A request can contain at most ${mostCalls} calls`));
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
