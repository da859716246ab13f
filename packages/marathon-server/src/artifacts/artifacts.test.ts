import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Daemon } from "@mesolite/service";
import { afterAll, beforeAll, expect, test } from "vitest";
import * as start from "../../../cluster/test/start.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-artifacts-"));
const storeDir = join(dir, "store");
let master: Daemon;
let marathon: Daemon;
let plain: Daemon;

beforeAll(async () => {
  master = await start.master();
  const people = join(dir, "people");
  writeFileSync(people, "ann a\neve e\n", { mode: 0o600 });
  const rule = [{ principals: { values: ["ann"] }, parts: { values: ["artifacts"] } }];
  const acls = JSON.stringify({ permissive: false, view_marathon: rule, update_marathon: rule });
  const flags = ["--http_credentials_file", people, "--acls", acls, "--artifact_store_size", "1GB"];
  marathon = await start.marathon(join(dir, "marathon"), master, "--artifact_store", `file://${storeDir}`, ...flags);
  plain = await start.marathon(join(dir, "plain"), master);
});
afterAll(async () => {
  for (const daemon of [marathon, plain, master]) await daemon.stop();
  rmSync(dir, { recursive: true });
});

/** Sends the path unchanged. Other HTTP clients would normalize it. */
function ask(method: string, path: string, body = "", headers: Record<string, string> = {}, login = "ann:a") {
  const { port } = new URL(marathon.url);
  return new Promise<{ status: number; text: string; location: string | undefined; type: string | undefined }>(
    (resolve, reject) => {
      const options = { host: "127.0.0.1", port, method, path: `/v2/artifacts${path}`, auth: login, headers };
      const sent = request(options, (answer) => {
        const { location, "content-type": type } = answer.headers;
        let text = "";
        answer.on("data", (chunk: Buffer) => (text += chunk.toString()));
        answer.on("end", () => resolve({ status: answer.statusCode ?? 0, text, location, type }));
      });
      sent.on("error", reject).end(body);
    },
  );
}

const filesOnDisk = (): unknown[] => readdirSync(storeDir, { recursive: true }).filter((name) => name !== ".content");

function form(name: string, text: string): { body: string; headers: Record<string, string> } {
  const body = `--b\r\nContent-Disposition: form-data; name="${name}"; filename="app.tgz"\r\n\r\n${text}\r\n--b--\r\n`;
  return { body, headers: { "Content-Type": "multipart/form-data; boundary=b" } };
}

test("a file is uploaded, fetched, replaced and removed", async () => {
  const { body, headers } = form("file", "first");
  const created = await ask("POST", "", body, headers);
  expect([created.status, new URL(created.location ?? "").pathname]).toEqual([201, "/v2/artifacts/app.tgz"]);
  expect(await ask("GET", "/app.tgz")).toMatchObject({ status: 200, text: "first", type: "application/octet-stream" });
  expect((await ask("PUT", "/app.tgz", "second")).status).toBe(200);
  expect((await ask("POST", "/deep/er/x%20y", body, headers)).location).toMatch(/\/v2\/artifacts\/deep\/er\/x%20y$/);
  expect([(await ask("GET", "/app.tgz")).text, (await ask("GET", "/deep/er/x%20y")).text]).toEqual(["second", "first"]);
  for (const path of ["/app.tgz", "/deep/er/x%20y"]) expect((await ask("DELETE", path)).status).toBe(200);
  await expect.poll(filesOnDisk, { timeout: 20_000 }).toEqual([]);
  expect(await ask("GET", "/app.tgz")).toMatchObject({
    status: 404,
    text: '{"message":"No artifact with path app.tgz","code":"artifactNotFound"}',
  });
  expect((await ask("DELETE", "/app.tgz")).status).toBe(404);
});

test("no path reaches outside the store", async () => {
  mkdirSync(storeDir, { recursive: true });
  writeFileSync(join(dir, "secret"), "secret");
  symlinkSync(dir, join(storeDir, "out"));
  for (const path of [
    "/../secret",
    "/%2e%2e/secret",
    "/a/../../secret",
    "/..%2fsecret",
    "/out/secret",
    "/.hidden",
    "//etc/passwd",
    "/a%00b",
  ]) {
    expect((await ask("GET", path)).text, path).not.toBe("secret");
    expect([400, 404, 409], path).toContain((await ask("PUT", path, "changed")).status);
    expect((await ask("DELETE", path)).status, path).toBe(404);
  }
  expect(readFileSync(join(dir, "secret"), "utf8")).toBe("secret");
  rmSync(join(storeDir, "out"));
  expect(filesOnDisk()).toEqual([]);
});

test("rejects an invalid upload with the reason", async () => {
  const wrong = form("data", "x");
  expect(await ask("POST", "", wrong.body, wrong.headers)).toMatchObject({
    status: 400,
    text: `{"message":"Please use 'file' as form parameter name!","code":"badRequest"}`,
  });
  const { body, headers } = form("file", "x");
  expect((await ask("POST", "/a", body.slice(0, -10), headers)).text).toContain("The upload is incomplete");
  expect((await ask("POST", "", "x")).status).toBe(400);
  expect((await ask("PUT", "/a", "x")).status).toBe(201);
  expect(await ask("PUT", "/a/b", "x")).toMatchObject({ status: 409 });
  expect((await ask("PUT", "/c/d", "x")).status).toBe(201);
  expect(await ask("PUT", "/c", "x")).toMatchObject({ status: 409 });
  expect(JSON.parse((await ask("GET", "")).text).artifacts).toMatchObject([{ path: "/a" }, { path: "/c/d" }]);
  expect(filesOnDisk()).toEqual([`.content/${hash("sha256", "x")}`]);
});

test("rejects an oversized upload before its body is sent", async () => {
  const options = {
    host: "127.0.0.1",
    port: new URL(marathon.url).port,
    method: "PUT",
    path: "/v2/artifacts/big",
    auth: "ann:a",
  };
  const status = await new Promise((resolve, reject) => {
    const sent = request({ ...options, headers: { "Content-Length": String(2 ** 31) } }, (answer) => {
      resolve(answer.statusCode);
      sent.destroy();
    });
    sent.on("error", reject).write("x");
  });
  expect([status, (await ask("GET", "/big")).status]).toEqual([413, 404]);
});

test("enforces ACLs, and rejects uploads if there is no store", async () => {
  expect((await ask("PUT", "/b", "x", {}, "eve:e")).text).toContain("not authorized for update_marathon of 'artifacts'");
  expect((await ask("GET", "/a", "", {}, "eve:e")).status).toBe(403);
  expect((await ask("GET", "/b")).status).toBe(404);
  const byHash = `/.sha256/${hash("sha256", "x")}`;
  expect([(await ask("GET", byHash)).text, (await ask("GET", byHash, "", {}, "eve:e")).status]).toEqual(["x", 404]);
  expect((await ask("HEAD", "/a?frameworkId=f&principal=eve")).status).toBe(403);
  expect(JSON.parse((await ask("GET", "", "", {}, "eve:e")).text).artifacts).toEqual([]);
  const answer = await fetch(`${plain.url}/v2/artifacts/a`, { method: "PUT", body: "x" });
  expect([answer.status, await answer.text()]).toEqual([404, expect.stringContaining("--artifact_store")]);
});
