import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger, parseMarathonFlags } from "@mesolite/runtime";
import { marathonFlags } from "./flags.ts";
import { type Daemon, SecretBox } from "@mesolite/service";
import { afterAll, expect, test } from "vitest";
import { marathonOptionsFromFlags } from "./marathon-options-from-flags.ts";
import { startMarathon } from "./server.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-marathon-"));
afterAll(() => rmSync(dir, { recursive: true }));

/** Starts a Marathon without a master: nothing listens on port 1. */
async function started(...flags: string[]): Promise<Daemon> {
  const argv = ["--master", "127.0.0.1:1", "--hostname", "127.0.0.1", "--http_address", "127.0.0.1", "--http_port", "0"];
  const input = { program: "marathon", specs: marathonFlags, env: {}, readFile: () => "", version: "1" };
  const outcome = parseMarathonFlags({ ...input, argv: [...argv, ...flags, "--data_dir", dir] });
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return startMarathon(marathonOptionsFromFlags(outcome.flags, createLogger({ program: "marathon", quiet: true })));
}

test("/v2/info shows the port in use, a Latin-1 body is rejected with its position, and a misspelled field is named", async () => {
  const marathon = await started();
  const info = await (await fetch(`${marathon.url}/v2/info`)).json();
  const post = (body: Uint8Array): Promise<Response> => fetch(`${marathon.url}/v2/apps`, { method: "POST", body });
  const latin1 = await (await post(Buffer.from('{\n"id": "/é"}', "latin1"))).json();
  const misspelt = await post(Buffer.from('{"id": "/a", "cmd": "x", "instances": 0, "memory": 1}'));
  await marathon.stop();
  expect(info).toMatchObject({
    http_config: { http_port: Number(new URL(marathon.url).port) },
    marathon_config: { webui_url: marathon.url },
  });
  expect(latin1).toMatchObject({ message: "Invalid JSON", details: expect.stringMatching(/^line 2, column 9/) });
  expect([misspelt.status, misspelt.headers.get("warning")]).toEqual([201, expect.stringContaining("did you mean mem?")]);
});

test("/help redirects to the API description, and /logging shows and changes the log level", async () => {
  const marathon = await started();
  const ask = (path: string, init?: RequestInit): Promise<Response> => fetch(`${marathon.url}${path}`, init);
  const help = await (await ask("/help")).json();
  const before = await (await ask("/logging")).json();
  const changed = await ask("/logging", { method: "POST", body: '{"level":"warn","logger":"ROOT"}' });
  const after = [changed.status, await changed.json(), await (await ask("/logging")).json()];
  await marathon.stop();
  expect(help).toMatchObject({ openapi: "3.1.0" });
  expect([before, ...after]).toEqual([{ ROOT: "info" }, 200, { ROOT: "warn" }, { ROOT: "warn" }]);
});

test("secrets are re-encrypted after a reload of the key file and after a start, so that the old keys are not needed", async () => {
  const path = join(dir, "keys");
  const write = (...keys: number[]): void =>
    writeFileSync(path, JSON.stringify({ keys: keys.map((fill) => Buffer.alloc(32, fill).toString("base64")) }), { mode: 0o600 });
  const done = (fill: number) => ({ keyId: new SecretBox(Buffer.alloc(32, fill)).keyId, pending: 0 });
  write(1);
  let marathon = await started("--secret_key_file", path);
  const list = async () => (await (await fetch(`${marathon.url}/v2/secrets`)).json()) as object;
  const body = JSON.stringify({ value: "x".repeat(60_000) });
  for (const name of "abcde") await fetch(`${marathon.url}/v2/secrets/${name}`, { method: "PUT", body });
  const before = await list();
  expect(before).toMatchObject({ secrets: { length: 5 }, encryption: done(1) });
  write(2, 1);
  await expect.poll(list).toEqual({ ...before, encryption: done(2) });
  for (const keys of [[3, 2], [3]]) {
    await marathon.stop();
    write(...keys);
    marathon = await started("--secret_key_file", path);
    await expect.poll(list).toEqual({ ...before, encryption: done(3) });
  }
  await marathon.stop();
});
