import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { AuditLog } from "./audit-log.ts";

function scratch(): string {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-audit-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return dir;
}

/** Starts an audited server that responds with the status given by the last segment of the path. */
async function serve(audit: AuditLog, did?: string): Promise<string> {
  const inner: RequestListener = (request, response) => {
    if (request.headers.authorization !== undefined) audit.recordPrincipal(request, "ann");
    if (did !== undefined) audit.recordAction(request, did);
    response.writeHead(Number(/\d+$/.exec(request.url?.split("?")[0] ?? "")?.[0])).end();
  };
  const server = createServer(audit.listener(inner)).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const linesOf = (path: string): unknown[] =>
  readFileSync(path, "utf8")
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as unknown);

test("logs changes and denials but not reads, and never a query, header or body", async () => {
  const path = join(scratch(), "audit.log");
  const audit = new AuditLog("master", path, () => {});
  const url = await serve(audit);
  const headers = { Authorization: "Basic c3cret" };
  for (const [method, address] of [
    ["GET", "/state/200"],
    ["GET", "/state/401"],
    ["PUT", "/weights/200?token=s3cret"],
    ["POST", "/api/v1/200"],
    ["POST", "/api/v1/403"],
  ] as const)
    await (await fetch(url + address, { method, headers, ...(method === "GET" ? {} : { body: "s3cret" }) })).text();
  await expect.poll(() => linesOf(path).length).toBe(3);
  const line = { at: "master", from: "127.0.0.1", by: "ann", time: expect.stringMatching(/^\d{4}-.*Z$/) };
  expect(linesOf(path)).toEqual([
    { ...line, did: "GET /state/401", status: 401 },
    { ...line, did: "PUT /weights/200", status: 200 },
    { ...line, did: "POST /api/v1/403", status: 403 },
  ]);
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test("logs an API call by its name", async () => {
  const path = join(scratch(), "audit.log");
  const url = await serve(new AuditLog("agent", path, () => {}), "KILL_CONTAINER c");
  await fetch(`${url}/api/v1/200`, { method: "POST" });
  await expect.poll(() => linesOf(path)).toMatchObject([{ at: "agent", did: "KILL_CONTAINER c", status: 200 }]);
});

test("logs denied terminal input but not accepted keystrokes", async () => {
  const path = join(scratch(), "audit.log");
  const url = await serve(new AuditLog("master", path, () => {}));
  for (const address of ["/terminals/200", "/terminals/403"]) await (await fetch(url + address, { method: "POST" })).text();
  await expect.poll(() => linesOf(path)).toMatchObject([{ did: "POST /terminals/403", status: 403 }]);
});

test("truncates a long name", async () => {
  const path = join(scratch(), "audit.log");
  const url = await serve(new AuditLog("master", path, () => {}), `SUBSCRIBE ${"x".repeat(100_000)}`);
  await fetch(`${url}/api/v1/200`, { method: "POST" });
  await expect.poll(() => linesOf(path).length).toBe(1);
  expect(readFileSync(path, "utf8").length).toBeLessThan(1000);
});

test("rotates a full file and deletes the oldest", async () => {
  const dir = scratch();
  const path = join(dir, "audit.log");
  const url = await serve(new AuditLog("marathon", path, () => {}, 50));
  for (let i = 0; i < 9; i++) await (await fetch(`${url}/${i}/200`, { method: "DELETE" })).text();
  await expect.poll(() => linesOf(path)).toMatchObject([{ did: "DELETE /8/200" }]);
  expect(readdirSync(dir).sort()).toEqual(["audit.log", ...[1, 2, 3, 4, 5].map((i) => `audit.log.${i}`)]);
  expect(linesOf(`${path}.5`)).toMatchObject([{ did: "DELETE /3/200" }]);
});

test("fails to start if the file is not writable", () => {
  expect(() => new AuditLog("master", "/proc/nope/audit.log", () => {})).toThrow(
    /^master: --audit_log=.*cannot write to the file/,
  );
});
