import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { apply } from "../apply/apply.ts";
import { restart } from "../change/change.ts";
import { rollBack } from "../rollout/rollout.ts";
import { objectionLines } from "./objections.ts";

/** Starts a mock Marathon without objections, whose plans stop one instance, and writes a Compose file that has the secret shop/key. */
async function setUp(secrets?: string[], deployments: object[] = []) {
  const app = { id: "/shop/db", change: "update", differences: [], restarts: true, start: 1, stop: 1, keep: 0 };
  const causes = secrets && [{ kind: "waitsForSecrets", missing: secrets, closed: [], text: "" }];
  const plan = { steps: [], deployments, apps: [{ ...app, waiting: 1, causes, outage: { instances: 1, secrets } }] };
  const writes: string[] = [];
  const marathon = await serve((request, response) => {
    const { method, url = "" } = request;
    // Only a Marathon without releases plans without the secrets of the project.
    if (secrets?.length === 1 && url.startsWith("/v2/releases")) return void response.writeHead(404).end("{}");
    if (method !== "GET" && !/dryRun|::inspect/.test(url)) writes.push(url);
    const body = url.includes("dryRun") ? plan : url.startsWith("/v2/deployments") ? [] : { app, deploymentId: "d" };
    request.resume().on("end", () => response.end(JSON.stringify(body)));
  });
  const directory = mkdtempSync(join(tmpdir(), "mesolite-outage-"));
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const writeError = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    writeError.mockRestore();
    write.mockRestore();
    rmSync(directory, { recursive: true });
  });
  writeFileSync(
    join(directory, "compose.yaml"),
    "name: shop\nservices: { db: { image: db, secrets: [key] } }\nsecrets: { key: { content: a } }",
  );
  return { files: [directory], writes, options: { wait: false, master: "", marathon } };
}

const refusal = /\/shop\/db: this would stop 1 running instance.*--force/s;

test.each([[undefined], [["shop/key", "other"]]])(
  "apply changes nothing without --force (missing secrets: %j)",
  async (secrets) => {
    const { files, writes, options } = await setUp(secrets);
    await expect(apply(files, options)).rejects.toThrow(refusal);
    expect(writes).toEqual([]);
    await apply(files, { ...options, force: true });
    expect(writes.at(-1)).toBe("/v2/releases?force=true");
  },
);

test("apply proceeds if the new version lacks only a secret that it is about to store", async () => {
  const { files, writes, options } = await setUp(["shop/key"]);
  await apply(files, options);
  expect(writes.at(-1)).toBe("/v2/groups/shop");
});

test("apply also reports the outage when it recommends --force for a deployment in progress", async () => {
  const { files, options } = await setUp(undefined, [{ id: "other" }]);
  await expect(apply(files, options)).rejects.toThrow(/deployment.*this would stop/s);
});

test("rollback changes nothing without --force", async () => {
  const { writes, options } = await setUp();
  await expect(rollBack("/shop/db", options)).rejects.toThrow(refusal);
  expect(writes).toEqual([]);
  await rollBack("/shop/db", { ...options, force: true });
  expect(writes).toEqual(["/v2/apps/shop/db/rollback"]);
});

test("restart changes nothing without --force", async () => {
  const { writes, options } = await setUp();
  await expect(restart("/shop/db", options)).rejects.toThrow(refusal);
  expect(writes).toEqual([]);
  await restart("/shop/db", { ...options, force: true });
  expect(writes).toEqual(["/v2/apps/shop/db/restart?force=true&enforce=true&accept=downtime"]);
});

test.each([
  [true, {}, {}],
  [true, { volumes: undefined }, {}],
  [false, {}, { waiting: 0 }],
  [false, {}, { id: "/other/redis" }],
  [true, {}, { causes: [{ kind: "waitsForSecrets" }] }],
])("refusing to rename a service is %s for %j and %j", (isRefused, before, after) => {
  const apps = [
    { id: "/shop/db", change: "remove", stop: 1, volumes: [{}], ...before },
    { id: "/shop/redis", change: "create", start: 1, waiting: 1, ...after },
  ];
  expect(refusal.test(objectionLines({ apps } as never, {}).join("\n"))).toBe(isRefused);
});
