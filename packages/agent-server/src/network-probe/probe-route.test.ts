import { ContainerSockets } from "@mesolite/containers";
import { seesEverything, Viewer } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { serve } from "../../../cli/test/serve.ts";
import { probeRoute } from "./probe-route.ts";

/** The task is this process. */
function send(fields: object, viewer = seesEverything) {
  const frameworks = new Map([["f", { runs: new Map([["t", { containerId: "c" }]]) }]]);
  const parts = { core: { state: { frameworks } }, containerizer: { entry: async () => ({ pid: process.pid }) }, options: {} };
  const body = Buffer.from(JSON.stringify({ frameworkId: "f", taskId: "t", protocol: "tcp", ...fields }));
  return probeRoute({ readBody: async () => body }, viewer, parts as never, new ContainerSockets());
}

test("connects, and on the host's network reports only the listeners of the requested port", async () => {
  const [url] = await Promise.all([serve(() => {}), serve(() => {})]);
  const to = { address: "127.0.0.1", port: Number(new URL(url).port) };
  const { body } = await send({ connect: [to], listenPort: to.port });
  expect(JSON.parse(body as string)).toMatchObject({
    attempts: [{ outcome: "connected" }],
    listeners: [{ ...to, protocol: "tcp" }],
  });
});

test("rejects callers without run_tasks, invalid probes and unknown tasks", async () => {
  expect((await send({}, new Viewer({ permissive: false, rules: {} }, "ann"))).status).toBe(403);
  for (const fields of [{ protocol: "sctp" }, { name: 1 }, { connect: [null] }, { access: "x" }, { listenPort: 0 }])
    expect((await send(fields)).status).toBe(400);
  expect((await send({ taskId: "other" })).status).toBe(409);
});
