import { createHmac } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { maxBodyBytesOf, type Operation, operations } from "@mesolite/api";
import { operatorToken } from "@mesolite/http-api";
import type { Daemon } from "@mesolite/service";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import * as start from "../../../cluster/test/start.ts";

const key = "0123456789abcdef0123456789abcdef";
const dir = mkdtempSync(join(tmpdir(), "mesolite-rights-"));
const rule = (name: string, member: string, ...values: string[]) => ({ principals: { values: [name] }, [member]: { values } });
const apps = [rule("olga", "apps", "/", "/%"), rule("ann", "apps", "/eng/%"), rule("root", "apps", "/%")];
let marathon: Daemon;
let master: Daemon;
let agent: Daemon;

beforeAll(async () => {
  const people = join(dir, "people");
  writeFileSync(people, "ann a\nolga o\neve e\nvic v\nroot r\n", { mode: 0o600 });
  const parts = [rule("ann", "parts", "events"), rule("olga", "parts", "events", "config")];
  const viewers = [...apps, rule("vic", "apps", "/", "/%")];
  const ofRoot = { update_marathon: [rule("root", "parts", "config")], watch_services: [rule("root", "watcher_kinds", "dns")] };
  const acls = { permissive: false, ...ofRoot, view_apps: viewers, create_apps: apps, update_apps: apps, view_marathon: parts };
  master = await start.master();
  agent = await start.agent(join(dir, "agent"), master);
  writeFileSync(join(dir, "key"), key, { mode: 0o600 });
  const flags = [
    "--http_token_keys",
    join(dir, "key"),
    "--http_credentials_file",
    people,
    "--acls",
    JSON.stringify(acls),
    "--audit_log",
    join(dir, "audit"),
  ];
  marathon = await start.marathon(join(dir, "marathon"), master, ...flags);
});
afterAll(async () => {
  for (const daemon of [marathon, agent, master]) await daemon.stop();
  rmSync(dir, { recursive: true });
});

const headerOf = (login: string): string => (login.startsWith("Bearer ") ? login : `Basic ${btoa(login)}`);

async function post(login: string, id: string): Promise<Response> {
  const headers = { Authorization: headerOf(login) };
  const body = JSON.stringify({ id, cmd: "sleep 1000", instances: 0 });
  return fetch(`${marathon.url}/v2/apps`, { method: "POST", headers, body });
}

const sign = (text: string): Buffer => createHmac("sha256", key).update(text).digest();
const token = (principal: string): string =>
  operatorToken({ principal, audience: "mesolite", endSec: Date.now() / 1_000 + 600 }, { algorithm: "HS256", sign });
const passwords = { ann: "ann:a", olga: "olga:o", eve: "eve:e" };
const tokens = { ann: `ann:${token("ann")}`, olga: `:${token("olga")}`, eve: `Bearer ${token("eve")}` };

test.each([
  ["a password", passwords, "db"],
  ["a token", tokens, "cache"],
])(
  "with %s, ACLs control each principal's writes, reads and events, and denials are in the audit log",
  async (_, logins, name) => {
    const { ann, olga, eve } = logins;
    const streams = await Promise.all([ann, olga, eve].map((login) => listen(login)));
    expect(streams.map(({ status }) => status)).toEqual([200, 200, 403]);
    expect((await post(ann, `/eng/${name}`)).status).toBe(201);
    const refused = await post(ann, `/ops/${name}`);
    expect([refused.status, await refused.json()]).toEqual([
      403,
      { message: `Principal 'ann' is not authorized for create_apps of '/ops/${name}'`, code: "forbidden" },
    ]);
    expect((await post(olga, `/ops/${name}`)).status).toBe(201);
    await vi.waitFor(() => expect(streams[1]?.heard()).toContain(`/ops/${name}`));
    expect(streams[0]?.heard()).toContain(`/eng/${name}`);
    expect(streams[0]?.heard()).not.toContain(`/ops/${name}`);
    const recent = async (login: string) => (await start.ask(`${marathon.url}/v2/events/recent`, login)).text();
    expect([(await recent(ann)).includes(`/ops/${name}`), (await recent(olga)).includes(`/ops/${name}`)]).toEqual([false, true]);
    for (const { stop } of streams) await stop();
    expect(readFileSync(join(dir, "audit"), "utf8")).toMatch(/"by":"ann","did":"POST \/v2\/apps","status":403/);
  },
);

test("a principal can read the sandbox files and resource usage of only its own tasks", async () => {
  const { slaves } = await vi.waitFor(async () => {
    const found = (await (await fetch(`${master.url}/slaves`)).json()) as { slaves: { id: string }[] };
    expect(found.slaves).toHaveLength(1);
    return found;
  });
  const at = `${marathon.url}/agents/${slaves[0]?.id}`;
  const { frameworkId } = await vi.waitFor(async () => {
    const info = (await (await start.ask(`${marathon.url}/v2/info`, "olga:o")).json()) as { frameworkId: string };
    expect(info.frameworkId).toBeTruthy();
    return info;
  });
  const browse = (app: string) =>
    start.ask(`${at}/files/browse?path=/frameworks/${frameworkId}/executors/${app}.instance-1._app.1/runs/latest`, "ann:a");
  expect([(await browse("eng_web")).status, (await browse("ops_db")).status]).toEqual([404, 403]);
  expect(await (await start.ask(`${at}/monitor/statistics`, "ann:a")).json()).toEqual([]);
});

/** Subscribes to the event stream. */
async function listen(login: string) {
  const leaving = new AbortController();
  const headers = { Accept: "text/event-stream", Authorization: headerOf(login) };
  const { status, body } = await fetch(`${marathon.url}/v2/events`, { headers, signal: leaving.signal });
  let text = "";
  const reading = (async () => {
    for await (const chunk of body ?? []) text += new TextDecoder().decode(chunk);
  })().catch(() => {});
  const stop = async (): Promise<void> => {
    leaving.abort();
    await reading;
  };
  return { status, heard: () => text, stop };
}

test("one user's observers of the services are limited, and leave room for another user", async () => {
  const watch = (login: string) => fetch(`${marathon.url}/v2/services::watch`, { headers: { Authorization: headerOf(login) } });
  const responses = await Promise.all(Array.from({ length: 33 }, () => watch("vic:v")));
  responses.push(await watch(passwords.olga));
  expect(responses.map(({ status }) => status).filter((status) => status !== 200)).toEqual([503]);
  expect(responses.at(-1).status).toBe(200);
  for (const { body } of responses) await body.cancel();
});

/** @returns the status and the error code */
function sendBody(login: string, { method, path }: Operation, content: Buffer): Promise<string> {
  const headers = { Authorization: headerOf(login), "Content-Length": content.length };
  return new Promise((resolve, reject) => {
    const sent = request(marathon.url + path.replace(/\{\w+\}/g, "eng"), { method, headers, agent: false }, (response) => {
      void json(response)
        .then((body) => resolve(`${response.statusCode} ${body.code}`), reject)
        .finally(() => sent.destroy());
    });
    sent.on("error", reject).end(content);
  });
}

test("every route rejects a body above its limit", async () => {
  const invalid = Buffer.alloc(64 * 2 ** 20 + 1, "{");
  const limited = Object.entries(operations).filter(([, operation]) => maxBodyBytesOf(operation) !== Infinity);
  expect(Object.keys(operations).length - limited.length).toBe(4); // The uploads, which are streamed.
  for (const [id, operation] of limited) {
    const content = invalid.subarray(0, maxBodyBytesOf(operation) + 1);
    expect(await sendBody("root:r", operation, content), id).toBe("413 payloadTooLarge");
  }
});

test("every route denies a caller without its permission before it looks at the size or the content", async () => {
  const invalid = Buffer.alloc(3 * 2 ** 20, "{");
  // This Marathon has no artifact store. artifacts.test.ts covers its uploads.
  for (const [id, operation] of Object.entries(operations).filter(([id, { body }]) => body && !id.endsWith("Artifact")))
    for (const login of ["eve:e", ...(["planPorts", "explainConnection"].includes(id) ? [] : ["vic:v"])])
      expect(await sendBody(login, operation, invalid), id).toBe("403 forbidden");
});
