import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger, type Flags, parseMarathonFlags } from "@mesolite/runtime";
import { marathonFlags } from "./flags.ts";
import { afterAll, beforeEach, expect, test } from "vitest";
import type { MarathonOptions } from "./marathon-options.ts";
import { marathonOptionsFromFlags } from "./marathon-options-from-flags.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-options-"));
afterAll(() => rmSync(dir, { recursive: true }));

let lines = "";
beforeEach(() => {
  lines = "";
});

function flagsOf(argv: readonly string[]): Flags {
  const readFile = (): string => "";
  const outcome = parseMarathonFlags({ program: "marathon", specs: marathonFlags, argv, env: {}, readFile, version: "1" });
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return outcome.flags;
}

function optionsOf(...argv: readonly string[]): MarathonOptions {
  return optionsWith("m:5050", ...argv);
}

function optionsWith(master: string, ...argv: readonly string[]): MarathonOptions {
  const log = createLogger({ program: "marathon", terminal: { write: (line) => (lines += line) } });
  return marathonOptionsFromFlags(flagsOf(["--master", master, "--data_dir", dir, ...argv]), log);
}

test.each([
  ["foo:bar:baz", /--master: expected the master as host:port/],
  ["local", /--master=local: .*mesolite up/],
])("rejects --master=%s before listening", (master, message) => {
  expect(() => optionsWith(master)).toThrow(message);
});

test("treats an empty --hostname as unset", () => {
  expect(optionsOf("--hostname", "").core).toEqual(optionsOf().core);
});

test("rejects --disable_http without HTTPS, which would leave no listener", () => {
  expect(() => optionsOf("--disable_http")).toThrow(/--disable_http: Marathon would have no listener; enable HTTPS/);
});

test("--disable_ha sets the config, and logs a warning where it has no effect", () => {
  expect(optionsOf("--disable_ha").core.ha).toBe(false);
  expect(lines).not.toContain("--disable_ha");
  optionsOf("--disable_ha", "--zk", "zk://z:2181/marathon");
  expect(lines).toContain("--disable_ha has no effect: with state in ZooKeeper");
});

test("the secret key comes from --secret_key_file, or from the data directory if there is no ZooKeeper", () => {
  const { keyId } = optionsOf().secrets!;
  expect(optionsOf().secrets?.keyId).toBe(keyId);
  const zk = ["--zk", "zk://z:2181/marathon"];
  expect(optionsOf(...zk).secrets).toBeUndefined();
  expect(optionsOf(...zk, "--secret_key_file", `${dir}/secret.key`).core.secretKeyId).toBe(keyId);
  expect(() => optionsOf("--secret_key_file", `${dir}/none`)).toThrow(/^marathon: --secret_key_file=.*none: ENOENT/);
  writeFileSync(`${dir}/short`, "hunter2");
  expect(() => optionsOf("--secret_key_file", `${dir}/short`)).toThrow(/the key must be 32 bytes long, but the file has 7 bytes/);
});

test("serves Prometheus metrics unless --disable_metrics_prometheus is set", () => {
  const served = [optionsOf(), optionsOf("--disable_metrics_prometheus")].map(({ core }) => core.metricsPrometheus);
  expect(served).toEqual([true, false]);
});

test("--mesos_heartbeat_failure_threshold configures the client and appears in /v2/info", () => {
  const { heartbeatsMissed, core } = optionsOf("--mesos_heartbeat_failure_threshold", "3");
  expect([heartbeatsMissed, core.info.marathon["mesos_heartbeat_failure_threshold"]]).toEqual([3, 3]);
  expect(() => optionsOf("--mesos_heartbeat_failure_threshold", "0")).toThrow(/expected 1 or more/);
});

test("a secret enables authentication with the master, and --mesos_authentication requires one", () => {
  const principal = ["--mesos_authentication_principal", "marathon"];
  const secret = ["--mesos_authentication_secret", "s3cret"];
  const credential = { principal: "marathon", secret: "s3cret" };
  expect(optionsOf(...principal, ...secret).masterCredential).toEqual(credential);
  expect(optionsOf("--mesos_authentication", ...principal, ...secret).masterCredential).toEqual(credential);
  expect(optionsOf("--disable_mesos_authentication", ...principal, ...secret).masterCredential).toBeUndefined();
  expect(optionsOf(...principal).masterCredential).toBeUndefined();
  expect(() => optionsOf("--mesos_authentication", ...principal)).toThrow(/--mesos_authentication_secret_file=PATH is missing/);
  expect(() => optionsOf(...secret)).toThrow(/--mesos_authentication_principal=NAME is missing/);
  expect(() => optionsOf("--mesos_authentication_secret_file", `${dir}/none`)).toThrow(
    /secret_file=.*none: cannot read the file/,
  );
});

test("trims the line break of a secret file, and warns if other users can read the file", () => {
  const file = join(dir, "secret");
  writeFileSync(file, "s3cret\n", { mode: 0o644 });
  const options = optionsOf("--mesos_authentication_principal", "m", "--mesos_authentication_secret_file", file);
  expect(options.masterCredential).toEqual({ principal: "m", secret: "s3cret" });
  expect(lines).toContain(`--mesos_authentication_secret_file=${file}: the file contains secrets and is readable by all users`);
  expect(lines).not.toContain("s3cret");
});

test("reads HTTP credentials from the command line, a file, or both", () => {
  const file = join(dir, "people");
  writeFileSync(file, "ann s3cret\nbob other\n", { mode: 0o600 });
  const principals = (...argv: string[]) => [...(optionsOf(...argv).credentials?.principals.current.keys() ?? [])];
  expect(principals("--http_credentials", "web:a:b")).toEqual(["web"]);
  expect(principals("--http_credentials", "web:pw", "--http_credentials_file", file)).toEqual(["ann", "bob", "web"]);
  expect(() => principals("--http_credentials", "ann:pw", "--http_credentials_file", file)).toThrow(
    /"ann" is also defined in --http_cred/,
  );
  expect(() => principals("--http_credentials_file", `${dir}/none`)).toThrow(
    /^marathon: --http_credentials_file=.* cannot read the file/,
  );
});

test("--acls with rules for a group warns until the group has a policy", () => {
  const acls = { permissive: false, create_apps: [{ principals: { values: ["ann"] }, apps: { values: ["/eng/%"] } }] };
  optionsOf("--acls", JSON.stringify({ ...acls, app_policies: [{ apps: ["/eng/%"], users: ["eng"] }] }));
  expect(lines).not.toContain("app_policies");
  optionsOf("--acls", JSON.stringify(acls));
  expect(lines).toContain('"app_policies" does not cover /eng/%');
});

test("validates --acls like the master, and warns if authentication is disabled", () => {
  const rules = '{"view_apps":[{"principals":{"values":["ann"]},"apps":{"type":"ANY"}}]}';
  const read = { permissive: true, rules: { view_apps: [{ principals: ["ann"], objects: "ANY" }] } };
  expect(optionsOf("--acls", rules, "--http_credentials", "a:b").acls?.current).toEqual(read);
  expect(lines).not.toContain("--acls");
  optionsOf("--acls", rules);
  expect(lines).toContain("while authentication is disabled: see --http_credentials_file");
  expect(() => optionsOf("--acls", '{"view_app":[]}')).toThrow(/^marathon: --acls: unknown action "view_app": did you mean/);
  expect(() => optionsOf("--acls", "acls.json")).toThrow(/^marathon: --acls=acls.json: expected JSON, or the absolute path/);
});

test.each([
  [["*"], "unreserved"],
  [["web"], "reserved"],
  [["web,*"], "any"],
  [[], "any"],
] as const)("--default_accepted_resource_roles %j maps to the behaviour %s", (roles, behaviour) => {
  const former = roles.flatMap((role) => ["--default_accepted_resource_roles", role]);
  expect(optionsOf("--mesos_role", "web", ...former).core.acceptedResourceRolesDefaultBehavior).toBe(behaviour);
});

test("--default_accepted_resource_roles rejects other roles, and conflicts with the flag that replaces it", () => {
  const former = ["--default_accepted_resource_roles", "x"];
  expect(() => optionsOf(...former)).toThrow(/=x: expected \* or the value of --mesos_role \(\*\)/);
  expect(() => optionsOf(...former, "--accepted_resource_roles_default_behavior", "any")).toThrow(/contradicts --accepted/);
});

test("the advertised name and address follow the flags", () => {
  const flags = [
    "--hostname",
    "h",
    "--http_address",
    "127.0.0.1",
    "--http_port",
    "1",
    "--webui_url",
    "http://w",
    "--mesos_user",
    "u",
  ];
  const { core, httpAddress, httpPort } = optionsOf(
    ...flags,
    "--framework_name",
    "f",
    "--failover_timeout",
    "5",
    "--disable_checkpoint",
  );
  expect([httpAddress, httpPort, core.leaderHostPort]).toEqual(["127.0.0.1", 1, "h:1"]);
  expect(core).toMatchObject({
    webuiUrl: "http://w",
    mesosUser: "u",
    frameworkName: "f",
    failoverTimeoutSeconds: 5,
    checkpoint: false,
  });
});

test.each<[string, readonly string[], object]>([
  ["responses are compressed", ["--disable_http_compression"], { gzip: false }],
  ["concurrent requests are limited", ["--http_max_concurrent_requests", "9"], { maxRequests: 9 }],
  [
    "cross-origin requests are allowed",
    ["--access_control_allow_origin", "http://a, http://b"],
    { allowOrigins: ["http://a", "http://b"] },
  ],
  [
    "a standby waits for the leader",
    ["--leader_proxy_connection_timeout", "7", "--leader_proxy_read_timeout", "8"],
    { proxyTimeouts: { connectTimeoutMs: 7, readTimeoutMs: 8 } },
  ],
  ["events are buffered for a client", ["--event_stream_max_outstanding_messages", "3"], { eventStreamFrames: 3 }],
  [
    "events are posted",
    [
      "--event_subscriber",
      "http_callback",
      "--http_endpoints",
      "http://a,http://b",
      "--http_event_callback_slow_consumer_timeout",
      "5",
    ],
    { callbacks: { urls: ["http://a", "http://b"], slowMs: 5 }, core: { takesCallbacks: true } },
  ],
  [
    "ZooKeeper is used",
    ["--zk", "zk://z:2181/here", "--zk_session_timeout", "9000"],
    {
      zookeeper: { address: "zk://z:2181/here", sessionTimeoutMs: 9000 },
      core: { info: { zookeeper: { zk_session_timeout: 9000 } } },
    },
  ],
  [
    "the authentication realm is named",
    ["--http_credentials", "a:b", "--http_realm", "Here"],
    { credentials: { realm: "Here" } },
  ],
])("the flags control how %s", (_what, flags, options) => {
  expect(optionsOf(...flags)).toMatchObject(options);
});
