import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { apply } from "../apply/apply.ts";
import { restart } from "../change/change.ts";
import { rollBack } from "../rollout/rollout.ts";

/** Starts a mock Marathon whose plans stop one instance, and writes a Compose file. */
async function setUp(deployments: object[] = []) {
  const app = { id: "/shop/db", change: "update", differences: [], restarts: true, start: 1, stop: 1, keep: 0 };
  const text = "/shop/db: this would stop 1 running instance. Use --force to accept the downtime.";
  const objections = [{ code: "outage", id: app.id, text, consent: "downtime" }];
  const plan = { steps: [], deployments, apps: [{ ...app, waiting: 1, outage: { instances: 1 } }], objections };
  const writes: string[] = [];
  const marathon = await serve((request, response) => {
    const { method, url = "" } = request;
    if (method !== "GET" && !/dryRun|::inspect/.test(url)) writes.push(url);
    const body = url.includes("dryRun")
      ? plan
      : url.startsWith("/v2/deployments")
        ? []
        : { app, deploymentId: "d", hasObjections: true };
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

test("apply changes nothing without --force", async () => {
  const { files, writes, options } = await setUp();
  await expect(apply(files, options)).rejects.toThrow(refusal);
  expect(writes).toEqual([]);
  await apply(files, { ...options, force: true });
  expect(writes).toEqual(["/v2/releases?force=true&enforce=true&accept=downtime"]);
});

test("apply also reports the outage when it recommends --force for a deployment in progress", async () => {
  const { files, options } = await setUp([{ id: "other" }]);
  await expect(apply(files, options)).rejects.toThrow(/deployment.*this would stop/s);
});

test("rollback changes nothing without --force", async () => {
  const { writes, options } = await setUp();
  await expect(rollBack("/shop/db", options)).rejects.toThrow(refusal);
  expect(writes).toEqual([]);
  await rollBack("/shop/db", { ...options, force: true });
  expect(writes).toEqual(["/v2/apps/shop/db/rollback?enforce=true&accept=downtime"]);
});

test("restart changes nothing without --force", async () => {
  const { writes, options } = await setUp();
  await expect(restart("/shop/db", options)).rejects.toThrow(refusal);
  expect(writes).toEqual([]);
  await restart("/shop/db", { ...options, force: true });
  expect(writes).toEqual(["/v2/apps/shop/db/restart?force=true&enforce=true&accept=downtime"]);
});
