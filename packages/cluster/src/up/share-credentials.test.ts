import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { missingPermissionNotes, shareCredentials } from "./share-credentials.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-share-"));
afterAll(() => rmSync(dir, { recursive: true }));
const file = join(dir, "secrets");
writeFileSync(file, "ann a\nmarathon m\n");

const given = { master: [`--credentials=${file}`], agent: ["--authenticate_http_readonly"], marathon: [], dns: [], proxy: [] };

test("agents accept the master's credentials, and Marathon authenticates with one of them", () => {
  expect(shareCredentials(given, dir)).toEqual({
    master: given.master,
    agent: ["--authenticate_http_readonly", `--http_credentials=${file}`],
    marathon: ["--mesos_authentication_principal=marathon", "--mesos_authentication_secret=m"],
    dns: [`--credential=${dir}/dns-credential.json`],
    proxy: [],
  });
});

test("Marathon requires the same credentials if the master does, unless it has its own", () => {
  const master = [...given.master, "--authenticate_http_readwrite"];
  expect(shareCredentials({ ...given, master }, dir).marathon[0]).toBe(`--http_credentials_file=${file}`);
  const marathon = ["--http_credentials=u:p", "--disable_mesos_authentication"];
  expect(shareCredentials({ ...given, master, marathon }, dir).marathon).toEqual([...marathon, "--proxy_principals=u"]);
});

test("agents that must authenticate get a credential file that only the daemons' user can read", () => {
  const { agent } = shareCredentials({ ...given, master: [...given.master, "--authenticate_agents"] }, dir);
  const path = agent.at(-1)?.replace("--credential=", "") ?? "";
  expect(JSON.parse(readFileSync(path, "utf8"))).toEqual({ principal: "ann", secret: "a" });
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test("explicit flags take precedence, and nothing is added without credentials", () => {
  const own = {
    ...given,
    dns: ["--credential=/y"],
    agent: ["--http_credentials=/x"],
    marathon: ["--disable_mesos_authentication"],
  };
  expect(shareCredentials(own, dir)).toEqual(own);
  const none = { ...given, master: [] };
  expect(shareCredentials(none, dir)).toEqual(none);
});

test("errors in the credentials file are left for the master to report", () => {
  expect(shareCredentials({ ...given, master: ["--credentials=/nowhere"] }, dir).marathon).toEqual([]);
});

const credentialIn = (args: readonly string[]): unknown =>
  JSON.parse(readFileSync(args.at(-1)?.replace("--marathon_credential=", "") ?? "", "utf8"));

test("the DNS server and the proxy log in to Marathon under their own names if possible", () => {
  const users = join(dir, "users");
  writeFileSync(users, "ann a\nproxy p\n");
  const fromFile = shareCredentials({ ...given, master: [], marathon: [`--http_credentials_file=${users}`] }, dir);
  expect(credentialIn(fromFile.proxy)).toEqual({ principal: "proxy", secret: "p" });
  expect(credentialIn(fromFile.dns)).toEqual({ principal: "ann", secret: "a" });
  const inline = shareCredentials({ ...given, master: [], marathon: ["--http_credentials=u:p:q"] }, dir);
  expect(credentialIn(inline.dns)).toEqual({ principal: "u", secret: "p:q" });
});

test("a Marathon that accepts only tokens gets generated passwords for the DNS server and the proxy", () => {
  const { marathon, proxy } = shareCredentials({ ...given, master: [], marathon: ["--http_token_keys=/key"] }, dir);
  const path = marathon.at(-1)?.replace("--http_credentials_file=", "") ?? "";
  expect(credentialIn(proxy)).toEqual({ principal: "proxy", secret: /^proxy (.{36})$/m.exec(readFileSync(path, "utf8"))?.[1] });
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test("a principal that the ACLs keep from watching services causes a warning", () => {
  const rule = { principals: { values: ["ann"] }, watcher_kinds: { values: ["dns"] } };
  const acls = `--acls=${JSON.stringify({ permissive: false, watch_services: [rule] })}`;
  const flags = shareCredentials({ ...given, master: [], marathon: [`--http_credentials_file=${file}`, acls] }, dir);
  expect(missingPermissionNotes(flags, "dns")).toEqual([]);
  expect(missingPermissionNotes(flags, "proxy").join()).toContain('give the principal "ann" the watch_services permission');
});

const tokensOnly = { ...given, master: ["--http_token_keys=/key", "--authenticate_http_readwrite"], agent: [] };

test("a master that accepts only tokens gets a generated password for the DNS server, which stays the same after a restart", () => {
  const start = () => {
    const { master, dns, agent, marathon } = shareCredentials(tokensOnly, dir);
    expect([agent, marathon, dns]).toEqual([[], [], [`--credential=${dir}/dns-credential.json`]]);
    const path = master.at(-1)?.replace("--credentials=", "") ?? "";
    expect(statSync(path).mode & 0o777).toBe(0o600);
    const { principal, secret } = JSON.parse(readFileSync(`${dir}/dns-credential.json`, "utf8"));
    expect(readFileSync(path, "utf8")).toBe(`${principal} ${secret}\n`);
    return `${principal} ${secret}`;
  };
  expect(start()).toMatch(/^dns .{36}$/);
  expect(start()).toBe(start());
});

test.each([
  ["the operator API is open", ["--http_token_keys=/key", "--authenticate_http_readonly"], []],
  ["the master must report the missing file", [...tokensOnly.master, "--authenticate_agents"], []],
  ["the DNS server does not run", tokensOnly.master, ["dns"]],
] as const)("no password is generated for the master if %s", (_, master, disabled) => {
  expect(shareCredentials({ ...tokensOnly, master }, dir, disabled)).toEqual({ ...tokensOnly, master });
});

test("Marathon accepts generated passwords only for the services that run", () => {
  const flags = { ...given, master: [], marathon: ["--http_token_keys=/key"] };
  const principals = (disabled) => {
    const path = shareCredentials(flags, dir, disabled).marathon[1]?.replace("--http_credentials_file=", "");
    return path && readFileSync(path, "utf8").match(/^\w+/gm);
  };
  expect([["dns"], [], ["dns", "proxy"]].map(principals)).toEqual([["proxy", "agent"], ["dns", "proxy", "agent"], ["agent"]]);
});

test("ACLs of the master that hide tasks from the DNS server cause a warning", () => {
  const notes = (principal: string) => {
    const rules = [{ principals: { values: [principal] }, users: { type: "ANY" } }];
    const acls = `--acls=${JSON.stringify({ permissive: false, view_frameworks: rules, view_tasks: rules })}`;
    const flags = shareCredentials({ ...tokensOnly, master: [...tokensOnly.master, acls] }, dir);
    return [...missingPermissionNotes(flags, "dns"), ...missingPermissionNotes(flags, "proxy")];
  };
  expect(notes("dns")).toEqual([]);
  expect(notes("ann")).toEqual([expect.stringContaining('give the principal "dns" the view_frameworks and view_tasks')]);
});
