import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { diff } from "../diff/diff.ts";
import { rollBack } from "../rollout/rollout.ts";
import { apply } from "./apply.ts";

const compose = `name: shop
services: { web: { image: app, secrets: [key, token] } }
secrets: { key: { file: key.txt }, token: { external: true, name: team/token } }`;

/** Starts a mock Marathon whose dry runs report a change of the secret, and whose newest release has this outcome. */
async function setUp(change: string, outcome = "succeeded") {
  const writes: [string, unknown][] = [];
  const bodies: unknown[] = [];
  const secret = { name: "shop/key", change, changedAt: "2026-03-01T09:30:00Z", changedBy: "ann", apps: [], otherApps: [] };
  const release = {
    number: 2,
    version: "v",
    kind: "update",
    outcome,
    reason: "too slow",
    changes: [{ change: "create" }],
    secrets: ["shop/key"],
  };
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const { method, url = "" } = request;
      const reply = (json: object, status = 200): void => void response.writeHead(status).end(JSON.stringify(json));
      if (url.startsWith("/v2/images")) return reply({ state: "found", image: { volumes: [] } });
      if (url.includes("dryRun")) return reply({ steps: [], apps: [], deployments: [], secrets: [secret], objections: [] });
      if (url === "/v2/releases/shop") return reply({ releases: [release], rollbackTarget: 1 });
      if (method === "GET")
        return /^\/v2\/(info|groups)/.test(url)
          ? reply({ id: "/shop", marathon_config: {}, hasObjections: true })
          : reply({}, 404);
      bodies.push(JSON.parse(body));
      writes.push([url, (JSON.parse(body) as { secrets?: unknown }).secrets]);
      return reply({ version: "v", deploymentIds: ["d"] });
    });
  });
  const [stdout, stderr] = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  const path = mkdtempSync(join(tmpdir(), "mesolite-release-"));
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(path, { recursive: true });
  });
  writeFileSync(join(path, "compose.yaml"), compose);
  writeFileSync(join(path, "key.txt"), "abc");
  const output = () => stdout!.mock.calls.map(([chunk]) => String(chunk)).join("");
  return { path, stderr, writes, bodies, output, options: { wait: false, master: "", marathon } };
}

test("a generated secret is random, and is sent only as an initial value", async () => {
  const { path, writes, bodies, options } = await setUp("create");
  writeFileSync(join(path, "compose.yaml"), compose.replace("file: key.txt", "x-mesolite: { generate: true }"));
  await apply([path], options);
  await apply([path], options);
  expect(bodies[0]).toMatchObject({
    secrets: { "shop/key": { value: expect.stringMatching(/^[\da-f]{64}$/) } },
    initialSecrets: ["shop/key"],
  });
  expect(writes[1]).not.toEqual(writes[0]);
  writeFileSync(join(path, "compose.yaml"), compose.replace("key.txt", "key.txt, x-mesolite: { generate: true }"));
  await expect(apply([path], options)).rejects.toThrow('has both "file" and x-mesolite.generate');
});

test("apply sends a project and its secrets in one request, and reports the change without the value", async () => {
  const { path, writes, output, options } = await setUp("update");
  await apply([path], options);
  expect(writes).toEqual([["/v2/releases?enforce=true", { "shop/key": { base64: "YWJj" }, "team/token": {} }]]);
  expect(output()).toContain("Secret shop/key: a new value replaces the one that ann set on 2026-03-01 at 09:30 UTC");
  expect(output()).toContain('Release 2 of /shop succeeded. To return to release 1, run "mesolite rollback /shop"');
  expect(output().replaceAll(path, "")).not.toMatch(/nothing to change|abc|YWJj/);
});

test("apply fails with its release, and says what becomes of its secret", async () => {
  const { path, stderr, options } = await setUp("update", "failed");
  await expect(apply([path], options)).rejects.toThrow("Release 2 of /shop failed: too slow");
  expect(stderr).toHaveBeenCalledWith(expect.stringContaining("Secret shop/key keeps its previous value"));
});

test("diff reports an outdated file as a difference", async () => {
  const { path, writes, output, options } = await setUp("keep");
  expect([await diff([path], options), writes]).toEqual([1, []]);
  expect(output()).toContain("your copy is OUT OF DATE");
});

test("the rollback of a group names its target, and the secrets that stay", async () => {
  const { writes, output, options } = await setUp("update");
  await rollBack("shop", options);
  expect(writes).toEqual([["/v2/releases/shop/rollback?enforce=true&to=1", undefined]]);
  expect(output()).toContain("Secret shop/key keeps its current value");
  await expect(rollBack("shop", { ...options, to: "2026-03-01" })).rejects.toThrow("must be the number of a release");
});
