import { EventEmitter } from "node:events";
import type { ServerResponse } from "node:http";
import { expect, test } from "vitest";
import { asMarathonError, PendingReplies } from "./pending-replies.ts";

function client(destroyed = false): ServerResponse {
  return Object.assign(new EventEmitter(), { destroyed }) as unknown as ServerResponse;
}

test("each request gets its own reply, once", async () => {
  const pending = new PendingReplies();
  const [a, b] = [pending.request("a", client(), () => true), pending.request("b", client(), () => true)];
  pending.settle("b", { status: 202 });
  pending.settle("b", { status: 500 });
  pending.settle("unknown", { status: 500 });
  pending.settle("a", { status: 200 });
  expect([await a, await b, pending.size]).toEqual([{ status: 200 }, { status: 202 }, 0]);
});

test("returns 503 for a full queue, too many pending requests or a stopped core, and leaks nothing", async () => {
  const pending = new PendingReplies(asMarathonError, 1);
  expect(await pending.request("a", client(), () => false)).toMatchObject({ status: 503 });
  const waiting = pending.request("b", client(), () => true);
  let isDispatched = false;
  expect(await pending.request("c", client(), () => (isDispatched = true))).toMatchObject({ status: 503 });
  expect(isDispatched).toBe(false);
  pending.abandon();
  expect([await waiting, pending.size]).toMatchObject([
    {
      status: 503,
      contentType: "application/json",
      body: '{"message":"The server stopped before it could respond. Check whether the change was made, and try again","code":"unavailable"}',
    },
    0,
  ]);
});

test("fails pending and new requests on a full disk, except those that opt to wait", async () => {
  const pending = new PendingReplies(asMarathonError);
  const [person, program] = [pending.request("a", client(), () => true), pending.request("b", client(), () => true, true)];
  pending.full("no space left on device");
  expect(await person).toMatchObject({
    status: 503,
    body: expect.stringMatching(/no space left on device.*may still be applied/) as string,
  });
  const dispatched: string[] = [];
  const late = await pending.request("c", client(), () => dispatched.push("c") > 0);
  expect(late).toMatchObject({ status: 503, body: expect.stringMatching(/Nothing was changed/) as string });
  expect(dispatched).toEqual([]);
  pending.settle("a", { status: 201 }); // The change was saved after all, but the request has already been failed.
  pending.settle("b", { status: 202 });
  expect(await program).toEqual({ status: 202 });
  pending.full(undefined);
  const again = pending.request("d", client(), () => true);
  pending.settle("d", { status: 200 });
  expect(await again).toEqual({ status: 200 });
});

test("stops waiting when the client disconnects, but still performs the request", async () => {
  const pending = new PendingReplies();
  const leaving = client();
  const dispatched: string[] = [];
  const waiting = pending.request("a", leaving, () => dispatched.push("a") > 0);
  expect(pending.size).toBe(1);
  leaving.emit("close");
  expect(pending.size).toBe(0);
  const gone = pending.request("b", client(true), () => dispatched.push("b") > 0);
  expect([pending.size, dispatched]).toEqual([0, ["a", "b"]]);
  await Promise.all([waiting, gone]);
});
