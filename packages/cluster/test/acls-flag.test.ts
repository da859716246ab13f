import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger } from "@mesolite/runtime";
import type { Daemon } from "@mesolite/service";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import * as start from "./start.ts";

const any = { type: "ANY" };
const none = { type: "NONE" };
const ann = { values: ["ann"] };
const flagOf = (acls: unknown): string => `--acls=${JSON.stringify(acls)}`;

describe("a master with ACLs", () => {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-acls-"));
  let master: Daemon;
  beforeAll(async () => {
    const secrets = join(dir, "secrets");
    writeFileSync(secrets, "ann pw\nbob pw\n", { mode: 0o600 });
    const rules = {
      update_weights: [
        { principals: ann, roles: { values: ["eng/%"] } },
        { principals: none, roles: any },
      ],
      get_endpoints: [
        { principals: ann, paths: { values: ["/metrics/snapshot"] } },
        { principals: none, paths: { values: ["/metrics/snapshot", "/files/debug", "/logging/toggle"] } },
      ],
      set_log_level: [{ principals: none, level: any }],
    };
    const locks = [`--credentials=${secrets}`, "--authenticate_http_readonly", "--authenticate_http_readwrite"];
    master = await start.master(...locks, flagOf(rules));
  });
  afterAll(async () => {
    await master.stop();
    rmSync(dir, { recursive: true });
  });

  test.each([
    ["/metrics/snapshot", 200, 403],
    ["/metrics/snapshot/", 200, 403],
    ["/metrics/prometheus", 200, 403],
    ["/%6detrics/snapshot", 200, 403],
    ["/files/debug", 403, 403],
    ["/files/debug.json", 403, 403],
    ["/files/debug/x", 403, 403],
    ["/logging/toggle?level=3&duration=1secs", 403, 403],
    ["/state", 200, 200],
  ])("%s returns %d for ann and %d for bob", async (path, ...statuses) => {
    const responses = await Promise.all(["ann:pw", "bob:pw"].map((login) => start.ask(master.url + path, login)));
    expect(responses.map(({ status }) => status)).toEqual(statuses);
  });

  test("names the principal and the missing permission on both v0 and v1 endpoints", async () => {
    const send = async (login: string, method: string, path: string, body: unknown): Promise<string> => {
      const headers = { Authorization: `Basic ${btoa(login)}`, "Content-Type": "application/json" };
      const response = await fetch(master.url + path, { method, headers, body: JSON.stringify(body) });
      return `${response.status} ${await response.text()}`;
    };
    const infos = [{ role: "eng/web", weight: 2 }];
    const refusal = "403 UPDATE_WEIGHTS: Principal 'bob' is not authorized for update_weights of 'eng/web'";
    expect(await send("bob:pw", "PUT", "/weights", infos)).toBe(refusal);
    const call = { type: "UPDATE_WEIGHTS", update_weights: { weight_infos: infos } };
    expect(await send("bob:pw", "POST", "/api/v1", call)).toBe(refusal);
    expect(await send("ann:pw", "PUT", "/weights", infos)).toBe("200 ");
    const level = { type: "SET_LOGGING_LEVEL", set_logging_level: { level: 1, duration: { nanoseconds: 1 } } };
    expect(await send("ann:pw", "POST", "/api/v1", level)).toBe("403 Principal 'ann' is not authorized for set_log_level");
  });
});

test.each([
  ["--acls=rules.json", /^master: --acls=rules\.json: expected JSON, or the absolute path of a JSON file$/],
  ['--acls={"run_task":[]}', /^master: --acls: unknown action "run_task": did you mean run_tasks\?$/],
])("fails to start with the invalid ACLs %s", async (flag, message) => {
  await expect(start.masterOptions([flag])).rejects.toThrow(message);
  const dir = mkdtempSync(join(tmpdir(), "mesolite-acls-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const ofAgent = start.agentOptions(dir, "127.0.0.1:1", [flag]);
  await expect(ofAgent).rejects.toThrow(new RegExp(message.source.replace("master", "agent")));
});

test("warns about ACLs that name principals while authentication is disabled", async () => {
  const lines: string[] = [];
  const log = { ...createLogger({ program: "test", quiet: true }), warn: (line: string) => void lines.push(line) };
  await start.masterOptions([flagOf({ run_tasks: [{ principals: any, users: none }] })], log);
  expect(lines).toEqual([]);
  await start.masterOptions([flagOf({ run_tasks: [{ principals: ann, users: any }] })], log);
  expect(lines).toEqual([
    expect.stringMatching(/^--acls: frameworks can claim any principal/),
    expect.stringMatching(/^--acls: ACLs that name principals never match/),
  ]);
});
