import { createHmac } from "node:crypto";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { operatorToken } from "@mesolite/http-api";
import { clusterPassword, fetchText } from "@mesolite/net";
import { createLogger } from "@mesolite/runtime";
import type { Daemon } from "@mesolite/service";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import * as start from "./start.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-locks-"));
afterAll(() => rmSync(dir, { recursive: true }));
const secrets = join(dir, "secrets");
writeFileSync(secrets, "ann s3cret\n", { mode: 0o600 });

const authFlags = ["--authenticate_http_readonly", "--authenticate_http_readwrite"];

describe("a master and an agent that require authentication", () => {
  let master: Daemon;
  let agent: Daemon;
  beforeAll(async () => {
    master = await start.master(...authFlags, "--authenticate_http_frameworks", `--credentials=${secrets}`);
    agent = await start.agent(join(dir, "agent"), master, ...authFlags, `--http_credentials=${secrets}`);
  });
  afterAll(async () => {
    await agent.stop();
    await master.stop();
  });

  test("the agent detects the master without credentials, and registers", async () => {
    await vi.waitFor(async () => {
      const { slaves } = (await (await start.ask(`${master.url}/slaves`, "ann:s3cret")).json()) as { slaves: unknown[] };
      expect(slaves).toHaveLength(1);
    });
  });

  test.each([
    ["master", "GET", "/state", "mesos-master-readonly"],
    ["master", "GET", "/master/state.json?x=1", "mesos-master-readonly"],
    ["master", "GET", "//state/", "mesos-master-readonly"],
    ["master", "GET", "/%73tate", "mesos-master-readonly"],
    ["master", "GET", "/files/download?path=/master/log", "mesos-master-readonly"],
    ["master", "POST", "/files/download", "mesos-master-readonly"],
    ["master", "GET", "/agents/x/files/read", "mesos-master-readonly"],
    ["master", "GET", "/agents/x/monitor/statistics", "mesos-master-readonly"],
    ["master", "POST", "/terminals", "mesos-master-readwrite"],
    ["master", "POST", "/terminals/x", "mesos-master-readwrite"],
    ["master", "GET", "/weights", "mesos-master-readwrite"],
    ["master", "POST", "/api/v1", "mesos-master-readwrite"],
    ["master", "POST", "/api/v1/scheduler", "mesos-master-scheduler"],
    ["agent", "GET", "/slave(1)/state", "mesos-agent-readonly"],
    ["agent", "GET", "/files/browse?path=/", "mesos-agent-readonly"],
    ["agent", "POST", "/api/v1", "mesos-agent-readwrite"],
  ])("%s: %s %s requires authentication", async (daemon, method, path, realm) => {
    const url = (daemon === "master" ? master : agent).url + path;
    const refused = [await start.ask(url, undefined, method), await start.ask(url, "ann:S3cret", method)];
    for (const { status, headers } of refused)
      expect([status, headers.get("www-authenticate")]).toEqual([401, `Basic realm="${realm}"`]);
    expect((await start.ask(url, "ann:s3cret", method)).status).not.toBe(401);
  });

  test("public endpoints need no authentication", async () => {
    for (const path of ["/health", "/version", "/help", "/system/stats.json"])
      expect([(await start.ask(master.url + path)).status, (await start.ask(agent.url + path)).status]).toEqual([200, 200]);
  });

  test("Marathon with credentials registers and can read from agents", async () => {
    const secretFile = join(dir, "of-marathon");
    writeFileSync(secretFile, "s3cret\n", { mode: 0o600 });
    const login = ["--mesos_authentication_principal", "ann", "--mesos_authentication_secret_file", secretFile];
    const marathon = await start.marathon(join(dir, "marathon"), master, ...login, "--http_credentials", "web:pw");
    onTestFinished(() => marathon.stop());
    await vi.waitFor(async () =>
      expect(await (await start.ask(`${marathon.url}/v2/info`, "web:pw")).json()).toHaveProperty(
        "frameworkId",
        expect.any(String),
      ),
    );
    const { slaves } = (await (await start.ask(`${master.url}/slaves`, "ann:s3cret")).json()) as { slaves: { id: string }[] };
    const statistics = `${marathon.url}/agents/${slaves[0]?.id}/monitor/statistics`;
    expect((await start.ask(statistics, "web:pw")).status).toBe(200);
    expect((await start.ask(statistics)).headers.get("www-authenticate")).toBe('Basic realm="Mesosphere"');
    const { frameworks } = (await (await start.ask(`${master.url}/frameworks`, "ann:s3cret")).json()) as {
      frameworks: unknown[];
    };
    expect(frameworks).toMatchObject([{ name: "marathon", principal: "ann" }]);
  });

  test("the web UI reads an agent's files with the caller's credentials", async () => {
    const state = (await (await start.ask(`${agent.url}/state`, "ann:s3cret")).json()) as { id: string };
    const url = `${master.url}/agents/${state.id}/files/browse?path=/nowhere`;
    expect((await start.ask(url, "ann:s3cret")).status).toBe(404);
  });
});

test("the web UI and API clients of a standby master reach the leader with their own credentials", async () => {
  const server = await FakeZooKeeper.start();
  onTestFinished(() => server.stop());
  const flags = [...authFlags, `--credentials=${secrets}`, `--zk=zk://${server.connectString}/mesos`];
  const first = await start.master(...flags, "--cluster=ours");
  onTestFinished(() => first.stop());
  const second = await start.master(...flags);
  onTestFinished(() => second.stop());
  const url = `${second.url}/state`;
  const ofPage = (login: string) => fetch(url, { headers: { Referer: `${second.url}/`, Authorization: `Basic ${btoa(login)}` } });
  await vi.waitFor(async () => expect(await (await ofPage("ann:s3cret")).json()).toMatchObject({ cluster: "ours" }));
  expect((await ofPage("ann:wrong")).status).toBe(401);
  const response = await fetchText(url.replace("://", "://ann:s3cret@"), { trustsRedirects: true });
  expect(JSON.parse(response.text)).toMatchObject({ cluster: "ours" });
});

test("a master without authentication relays an agent's challenge and the client's credentials", async () => {
  const open = await start.master();
  onTestFinished(() => open.stop());
  const agent = await start.agent(join(dir, "agent-of-open"), open, ...authFlags, `--http_credentials=${secrets}`);
  onTestFinished(() => agent.stop());
  const { slaves } = await vi.waitFor(async () => {
    const found = (await (await fetch(`${open.url}/slaves`)).json()) as { slaves: { id: string }[] };
    expect(found.slaves).toHaveLength(1);
    return found;
  });
  const url = `${open.url}/agents/${slaves[0]?.id}/monitor/statistics`;
  const refused = await fetch(url);
  expect([refused.status, refused.headers.get("www-authenticate")]).toEqual([401, 'Basic realm="mesos-agent-readonly"']);
  expect((await fetch(url, { headers: { Authorization: `Basic ${btoa("ann:s3cret")}` } })).status).toBe(200);
});

test.each([
  [["--authenticate_http"], /^master: --authenticate_http_readwrite: no credentials are configured: set --credentials=PATH\. /],
  [
    ["--credentials=/nowhere"],
    /^master: --credentials=\/nowhere: cannot read the file: ENOENT.* Expected a file with one line PRINCIPAL/,
  ],
  [[`--credentials=${dir}`], /^master: --credentials=.*: cannot read the file: EISDIR/],
  [[`--credentials=${secrets}`, "--authenticate_http_readonly", "--http_authenticators=basic,ldap"], /"ldap" is not supported/],
])("a master with %j fails to start instead of running partly unprotected", async (argv, message) => {
  await expect(start.masterOptions(argv)).rejects.toThrow(message);
});

test("an agent without credentials names its own flag in the error", async () => {
  await expect(start.agentOptions(join(dir, "none"), "127.0.0.1:1", ["--authenticate_http_readonly"])).rejects.toThrow(
    /^agent: --authenticate_http_readonly: .* --http_credentials=PATH\. /,
  );
});

test("executor authentication requires a strong signing key", async () => {
  const lines: string[] = [];
  const listening = { ...createLogger({ program: "test", quiet: true }), warn: (line: string) => void lines.push(line) };
  const withKey = (key: string) => {
    const file = join(dir, "key");
    writeFileSync(file, key, { mode: 0o600 });
    return start.agentOptions(join(dir, "none"), "127.0.0.1:1", [...lock, `--jwt_secret_key=${file}`], listening);
  };
  const lock = ["--authenticate_http_executors"];
  await expect(start.agentOptions(join(dir, "none"), "127.0.0.1:1", lock)).rejects.toThrow(
    /requires a key .* --jwt_secret_key=PATH$/,
  );
  await expect(withKey("")).rejects.toThrow(/^agent: --jwt_secret_key=.*: the file is empty\. Generate a key with `head -c 32 /);
  expect((await withKey("secret")).flagTexts.get("jwt_secret_key")).toBe(join(dir, "key"));
  expect(lines).toEqual([expect.stringMatching(/^--jwt_secret_key=.*: the key has only 6 bytes/)]);
  await withKey("0123456789abcdef0123456789abcdef");
  expect(lines).toHaveLength(1);
});

test("rotating the key at runtime invalidates tokens signed with the old key", async () => {
  const file = join(dir, "token-key");
  const use = (key: string): void => writeFileSync(file, key, { mode: 0o600 });
  const tokenBy = (key: string): string =>
    `Bearer ${operatorToken(
      { principal: "ann", audience: "mesolite", endSec: Date.now() / 1_000 + 600 },
      { algorithm: "HS256", sign: (text) => createHmac("sha256", key).update(text).digest() },
    )}`;
  const [former, next] = ["0123456789abcdef0123456789abcdef", "fedcba9876543210fedcba9876543210"];
  use(former);
  const keyed = await start.master("--authenticate_http_readonly", `--http_token_keys=${file}`);
  onTestFinished(() => keyed.stop());
  const statuses = () =>
    Promise.all([former, next].map(async (key) => (await start.ask(`${keyed.url}/state`, tokenBy(key))).status));
  expect(await statuses()).toEqual([200, 401]);
  use(next);
  await vi.waitFor(async () => expect(await statuses()).toEqual([401, 200]), { timeout: 20_000, interval: 200 });
});

test("reports unused and invalid token keys at startup", async () => {
  const lines: string[] = [];
  const listening = { ...createLogger({ program: "test", quiet: true }), warn: (line: string) => void lines.push(line) };
  const file = join(dir, "unused-key");
  writeFileSync(file, "0123456789abcdef0123456789abcdef", { mode: 0o644 });
  await start.masterOptions([`--http_token_keys=${file}`], listening);
  expect(lines).toEqual([
    expect.stringMatching(/^--http_token_keys=\S+: the file contains secrets and is readable by all users/),
    expect.stringMatching(
      /^--http_token_keys: tokens are not checked while authentication is disabled: see --authenticate_http_readonly, /,
    ),
  ]);
  writeFileSync(file, "short");
  await expect(start.masterOptions([`--http_token_keys=${file}`])).rejects.toThrow(
    /^master: --http_token_keys=\S+: a secret of 5 bytes is too short/,
  );
});

test.each([
  ["an old encoding", Buffer.from("ann gehe\xefm\n", "latin1")],
  ["a secret without quotes", Buffer.from('{"credentials": [{"principal": "ann", "secret": geheim}]}')],
  ["a secret of two words", Buffer.from("ann gehe im\n")],
])("reports the problem with %s without revealing its contents", async (_, content) => {
  const file = join(dir, "broken");
  writeFileSync(file, content, { mode: 0o600 });
  const refusal = await start.masterOptions([`--credentials=${file}`]).catch((error: Error) => error.message);
  expect(refusal).toMatch(/^master: --credentials=\S+: .*line 1\b/);
  expect(refusal).not.toContain("gehe");
});

test("warns about secret files that other users can read, without revealing their contents", async () => {
  const lines: string[] = [];
  const listening = { ...createLogger({ program: "test", quiet: true }), warn: (line: string) => void lines.push(line) };
  await start.masterOptions([`--credentials=${secrets}`], listening);
  expect(lines).toEqual([]);
  chmodSync(secrets, 0o644);
  onTestFinished(() => chmodSync(secrets, 0o600));
  await start.masterOptions([`--credentials=${secrets}`], listening);
  expect(lines).toEqual([
    `--credentials=${secrets}: the file contains secrets and is readable by all users; restrict it with \`chmod o= ${secrets}\``,
  ]);
});

test("an agent and Marathon follow their secret files", async () => {
  const write = (name: string, text: string): string => {
    writeFileSync(join(dir, name), text, { mode: 0o600 });
    return join(dir, name);
  };
  const accept = (secret: string, ...other_secrets: string[]): string =>
    write(
      "accepted",
      JSON.stringify([
        { principal: "m", secret, other_secrets },
        { principal: "ann", secret: "pw" },
      ]),
    );
  const use = (secret: string): string[] => [write("own-credential", `m ${secret}`), write("own-secret", secret)];
  const [old, next] = [clusterPassword(), "next"];
  const [accepted, credential, secretFile] = [accept(old), ...use("outdated")];
  const master = await start.master(
    ...authFlags,
    "--authenticate_agents",
    "--authenticate_http_frameworks",
    `--credentials=${accepted}`,
  );
  onTestFinished(() => master.stop());
  const ofAgent = [`--http_credentials=${accepted}`, `--credential=${credential}`, "--authentication_timeout_min=1secs"];
  const agent = await start.agent(join(dir, "rotating-agent"), master, ...authFlags, ...ofAgent);
  onTestFinished(() => agent.stop());
  const login = ["--mesos_authentication_principal", "m", "--mesos_authentication_secret_file", secretFile];
  const marathon = await start.marathon(join(dir, "rotating-marathon"), master, ...login);
  onTestFinished(() => marathon.stop());
  const state = async () => (await start.ask(`${master.url}/state`, "ann:pw")).json();

  use(old);
  await expect.poll(state).toMatchObject({ slaves: [{ active: true }], frameworks: [{ active: true }] });
  const { slaves, frameworks } = await state();
  const statistics = async () => (await start.ask(`${marathon.url}/agents/${slaves[0].id}/monitor/statistics`)).status;
  accept(next, old);
  use(next);
  await expect.poll(statistics, { interval: 300 }).toBe(200);
  const subscribedAt = async () => (await state()).frameworks[0].reregistered_time;
  expect(await subscribedAt()).toBe(frameworks[0].reregistered_time);

  accept(next);
  await expect.poll(subscribedAt).not.toBe(frameworks[0].reregistered_time);
  expect(await statistics()).toBe(200);
  expect(await state()).toMatchObject({
    slaves: [{ id: slaves[0].id, active: true }],
    frameworks: [{ id: frameworks[0].id, active: true }],
  });
});
