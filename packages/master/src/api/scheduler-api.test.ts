import { encodeRecord, encodeUtf8, scheduler } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { ask, replyOf, textOf } from "../../test/ask.ts";
import { clusterState, contextOf, requestOf } from "../../test/cluster.ts";
import type { ApiResult } from "../views/api-result.ts";

const context = contextOf(clusterState());
const info = { user: "root", name: "f" };

function post(call: scheduler.Call, headers: Record<string, string> = {}, principal?: string): ApiResult {
  const all = { "Content-Type": "application/x-protobuf", ...headers };
  return ask({ ...requestOf("POST /api/v1/scheduler", all, scheduler.Call.encode(call)), principal }, context);
}

function refusal(call: scheduler.Call, headers: Record<string, string> = {}, principal?: string): [number, string] {
  const answer = post(call, headers, principal);
  return answer.kind === "reply" ? [answer.status, textOf(answer.body)] : [0, answer.kind];
}

describe("SUBSCRIBE", () => {
  const call: scheduler.Call = { type: "SUBSCRIBE", subscribe: { framework_info: info } };

  it("opens a stream in the accepted format", () => {
    expect(post(call)).toMatchObject({ kind: "subscribe", format: "json", subscribe: { framework_info: info } });
    expect(post(call, { Accept: "application/x-protobuf" })).toMatchObject({ kind: "subscribe", format: "protobuf" });
  });

  it("fills in the authenticated principal and rejects a different one", () => {
    expect(post(call, {}, "p")).toMatchObject({ principal: "p", subscribe: { framework_info: { principal: "p" } } });
    const named: scheduler.Call = { ...call, subscribe: { framework_info: { ...info, principal: "q" } } };
    expect(refusal(named, {}, "p")).toEqual([
      400,
      "Failed to validate scheduler::Call: Authenticated principal 'p' does not match principal 'q' set in `FrameworkInfo`",
    ]);
  });

  it("rejects a stream ID, a mismatched framework ID and unsupported formats", () => {
    expect(refusal(call, { "Mesos-Stream-Id": "s" })).toEqual([
      400,
      "Subscribe calls should not include the 'Mesos-Stream-Id' header",
    ]);
    expect(refusal({ ...call, framework_id: { value: "f1" } })).toEqual([
      400,
      "Failed to validate scheduler::Call: 'framework_id' differs from 'subscribe.framework_info.id'",
    ]);
    expect(refusal(call, { Accept: "image/png" })[0]).toBe(406);
  });
});

describe("other calls", () => {
  const framework_id = { value: "f1" };

  it("go to the core with the stream id", () => {
    const call: scheduler.Call = { type: "REVIVE", framework_id };
    expect(post(call, { "Mesos-Stream-Id": "s", Accept: "image/png" }, "p")).toEqual({
      kind: "event",
      event: { kind: "schedulerCall", requestId: "request-1", streamId: "s", call, principal: "p" },
    });
  });

  it.each([
    "ACCEPT",
    "DECLINE",
    "KILL",
    "SHUTDOWN",
    "ACKNOWLEDGE",
    "RECONCILE",
    "MESSAGE",
    "REQUEST",
    "UPDATE_FRAMEWORK",
  ] as const)("%s requires its payload field", (type) => {
    const message = `Failed to validate scheduler::Call: Expecting '${type.toLowerCase()}' to be present`;
    expect(refusal({ type, framework_id })).toEqual([400, message]);
  });

  it("have their payload validated", () => {
    const acknowledge = { agent_id: { value: "a" }, task_id: { value: "t" }, uuid: new Uint8Array(3) };
    expect(refusal({ type: "ACKNOWLEDGE", framework_id, acknowledge })[0]).toBe(400);
    const update_framework = { framework_info: { ...info, id: { value: "f2" } } };
    expect(refusal({ type: "UPDATE_FRAMEWORK", framework_id, update_framework })[1]).toContain(
      "update_framework.framework_info.id",
    );
  });

  it("are rejected if the body cannot be decoded", () => {
    const broken = requestOf("POST /api/v1/scheduler", { "Content-Type": "application/x-protobuf" }, new Uint8Array([10, 200]));
    const reply = replyOf(broken, context);
    expect([reply.status, textOf(reply.body)]).toEqual([400, expect.stringMatching(/^Failed to parse body into Call protobuf/)]);
    const wrong = requestOf("POST /api/v1/scheduler", { "Content-Type": "application/json" }, '{"type":"KILL","kill":{}}');
    expect(textOf(replyOf(wrong, context).body)).toMatch(/^Failed to convert JSON into Call protobuf: .*task_id/);
  });
});

describe("batched acknowledgements", () => {
  const acknowledgement = (taskId: string): scheduler.Call => ({
    type: "ACKNOWLEDGE",
    framework_id: { value: "f1" },
    acknowledge: { agent_id: { value: "a" }, task_id: { value: taskId }, uuid: new Uint8Array(16) },
  });
  const postAll = (body: Uint8Array, messages?: string): ApiResult => {
    const types = { "Content-Type": "application/recordio", ...(messages && { "Message-Content-Type": messages }) };
    return ask({ ...requestOf("POST /api/v1/scheduler", { ...types, "Mesos-Stream-Id": "s" }, body), principal: "p" }, context);
  };
  const protobuf = (...calls: scheduler.Call[]): Uint8Array =>
    Buffer.concat(calls.map((call) => encodeRecord(scheduler.Call.encode(call))));

  it("go to the core individually and get a single response", () => {
    const calls = ["1", "2"].map(acknowledgement);
    const events = calls.map((call) => ({ kind: "schedulerCall", requestId: "request-1", streamId: "s", call, principal: "p" }));
    expect(postAll(protobuf(...calls), "application/x-protobuf")).toEqual({ kind: "events", events });
    const json = calls.map((call) => encodeRecord(encodeUtf8(scheduler.Call.toJsonText(call))));
    expect(postAll(Buffer.concat(json), "application/json")).toEqual({ kind: "events", events });
  });

  it.each<[string, Uint8Array, string | undefined, number, string]>([
    ["of unknown messages", protobuf(acknowledgement("1")), undefined, 400, "Expecting 'Content-Type' to be present"],
    ["that is empty", protobuf(), "application/x-protobuf", 400, "The last record in the request body is incomplete"],
    [
      "that is cut off",
      protobuf(acknowledgement("1")).slice(0, -1),
      "application/x-protobuf",
      400,
      "The last record in the request body is incomplete",
    ],
    [
      "that is not RecordIO",
      encodeUtf8("no length\n"),
      "application/x-protobuf",
      400,
      "Malformed RecordIO: 'no length' is not a valid record length at byte 0",
    ],
    [
      "with too many calls",
      Buffer.concat(Array(5_001).fill(protobuf(acknowledgement("1")))),
      "application/x-protobuf",
      400,
      "A request can contain at most 5000 calls",
    ],
    [
      "with records that are not calls",
      Buffer.alloc(2 ** 24, "0\n"),
      "application/x-protobuf",
      400,
      "Failed to validate scheduler::Call: Only ACKNOWLEDGE calls can be batched",
    ],
    [
      "with another call",
      protobuf(acknowledgement("1"), { type: "REVIVE", framework_id: { value: "f1" } }),
      "application/x-protobuf",
      400,
      "Failed to validate scheduler::Call: Only ACKNOWLEDGE calls can be batched",
    ],
    [
      "with an incomplete call",
      protobuf(acknowledgement("1"), { type: "ACKNOWLEDGE", framework_id: { value: "f1" } }),
      "application/x-protobuf",
      400,
      "Failed to validate scheduler::Call: Expecting 'acknowledge' to be present",
    ],
  ])("are all rejected for a body %s", (_, body, messages, status, message) => {
    const answer = postAll(body, messages);
    expect(answer.kind === "reply" && [answer.status, textOf(answer.body)]).toEqual([status, message]);
  });
});
