import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { closedPorts, requireOpenPorts } from "./closed-ports.ts";

const service = (id: string, more: object) => ({
  id,
  ports: [{ protocols: ["tcp"] }],
  routes: [],
  listeners: [],
  endpoints: [{ state: "serving", ports: [{ containerPort: 8000 }] }],
  ...more,
});
const routed = (id: string) => service(id, { routes: [{ portIndex: 0 }, { portIndex: 0 }] });
const findings = {
  "/local": { status: "failed", code: "wrongInterface", text: "it listens only on 127.0.0.1:8000", fix: "Use 0.0.0.0." },
  "/other-port": { status: "failed", code: "notListening", ports: ["80"], text: "it listens on 80", fix: "Use 8000." },
  "/starting": { status: "failed", code: "notListening", ports: [], text: "it does not listen" },
  "/open": { status: "ok", code: "listening" },
  "/untested": { status: "unknown", code: "untested" },
};

async function check(services: readonly object[]) {
  const asked: string[] = [];
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const { from, to } = JSON.parse(body);
      asked.push(to);
      response.writeHead(from in findings ? 200 : 503).end(JSON.stringify({ steps: [{ step: "listener", ...findings[from] }] }));
    });
  });
  return { ...(await closedPorts(marathon, services)), asked };
}

test("a route to a port on loopback is an error, and one to another port a warning", async () => {
  const { errors, warnings, asked } = await check([...Object.keys(findings), "/failing"].map(routed));
  expect([errors, warnings]).toEqual([["it listens only on 127.0.0.1:8000. Use 0.0.0.0."], ["it listens on 80. Use 8000."]]);
  expect(asked.filter((to) => to === "/local:8000")).toHaveLength(1);
});

test("a published port on loopback is only a warning, because databases start so", async () => {
  const { errors, warnings } = await check([service("/local", { listeners: [{ port: 80, portIndex: 0 }] })]);
  expect([errors, warnings]).toEqual([[], [expect.stringContaining("only on 127.0.0.1")]]);
});

test("does not test a port that is not exposed, or a service without an instance", async () => {
  expect((await check([service("/local", {}), { ...routed("/local"), endpoints: [] }])).asked).toEqual([]);
});

test("of several projects, only the broken one gets the advice to roll back", async () => {
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const finding = findings[body.includes("/shop/") ? "/local" : "/open"];
      response.end(JSON.stringify({ steps: [{ step: "listener", ...finding }] }));
    });
  });
  await expect(requireOpenPorts(marathon, ["/blog/web", "/shop/web"].map(routed))).rejects.toThrow(
    /run "mesolite rollback \/shop"\.$/,
  );
});
