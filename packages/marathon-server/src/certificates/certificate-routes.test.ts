/** Certificates from secrets, in a Marathon without a master. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { testPem } from "../../../../tests/support/test-certificates.ts";
import { MarathonClient } from "../../../client/src/index.ts";
import { marathonOptions } from "../../../cluster/test/start.ts";
import { startMarathon } from "../server.ts";

const scratch = scratchDir("certificates");
const [audit, credentials] = ["audit.log", "credentials"].map((name) => join(scratch.path, name));
const any = { type: "ANY" };
const acls = {
  permissive: true,
  view_marathon: [{ principals: any, parts: any }],
  update_apps: [{ principals: { values: ["guest"] }, apps: { type: "NONE" } }],
  fetch_certificate_keys: [{ principals: { values: ["proxy"] }, proxy_groups: { values: ["external"] } }],
};
const wait = { timeout: 20_000, interval: 20 };
let marathon: Awaited<ReturnType<typeof startMarathon>>;
const as = (principal: string) => new MarathonClient({ url: marathon.url, credential: { principal, secret: "p" } });
const keys = async () => (await as("proxy").certificates.keys({ group: ["external"] })).changed;
const statusOf = async (host: string) => (await as("admin").certificates.list()).find((found) => found.host === host);
const expose = (id: string, ...entries: object[]) =>
  as("admin").apps.put(id, { cmd: "x", instances: 0, expose: entries }, { force: true });

beforeAll(async () => {
  writeFileSync(credentials, "admin p\nguest p\nproxy p\n");
  const flags = ["--http_credentials_file", credentials, "--acls", JSON.stringify(acls), "--audit_log", audit];
  marathon = await startMarathon(marathonOptions(join(scratch.path, "data"), "127.0.0.1:1", flags));
  await vi.waitFor(keys, wait);
});

afterAll(async () => {
  await marathon.stop();
  scratch.remove();
});

test("only an explicit rule grants the keys, and only for its groups", async () => {
  for (const [principal, group] of [
    ["admin", "external"],
    ["proxy", "internal"],
    ["proxy", "*"],
  ])
    await expect(as(principal).certificates.keys({ group: [group] })).rejects.toMatchObject({ status: 403 });
});

test.each([
  ["proxy", "admin", []],
  ["admin", "proxy", ["--proxy_principals", "edge, admin"]],
])("with authentication and without ACLs, %s gets the keys and %s does not", async (allowed, denied, more) => {
  const flags = ["--http_credentials_file", credentials, ...more];
  const { url, stop } = await startMarathon(marathonOptions(join(scratch.path, allowed), "127.0.0.1:1", flags));
  onTestFinished(stop);
  const fetchAs = (principal: string) =>
    new MarathonClient({ url, credential: { principal, secret: "p" } }).certificates.keys({ group: ["*"] });
  await vi.waitFor(() => fetchAs(allowed), wait);
  await expect(fetchAs(denied)).rejects.toMatchObject({ status: 403, body: expect.stringContaining("--proxy_principals") });
});

test("proxies get only secrets that a route of their group uses as a certificate for its host", async () => {
  const pem = testPem(["*.one.test"]);
  const values = { used: `${pem}password=1`, unused: pem, internal: pem, password: "hunter2", other: testPem(["other.test"]) };
  for (const [name, value] of Object.entries(values)) await as("admin").secrets.set(name, { value });
  const route = (name: string, more = {}) => ({ host: `${name}.one.test`, tls: { secret: name }, ...more });
  await expose(
    "/one",
    route("used"),
    route("internal", { group: "internal" }),
    route("password"),
    route("other"),
    route("missing"),
  );
  await expect
    .poll(() => statusOf("used.one.test"), wait)
    .toMatchObject({ status: "valid", issuer: "Test CA", services: ["/one"] });
  expect(await keys()).toEqual([{ id: "secret:used", hosts: ["used.one.test"], pem }]);
  for (const [name, text] of [
    ["password", "contains no certificate"],
    ["other", "not for other.one.test"],
    ["missing", "does not exist"],
  ])
    expect(await statusOf(`${name}.one.test`)).toMatchObject({ status: "failed", problem: expect.stringContaining(text) });
  await expect
    .poll(() => readFileSync(audit, "utf8"), wait)
    .toContain('"by":"proxy","did":"GET /v2/certificates/keys (1): secret:used"');
  await as("admin").apps.remove("/one", { force: true });
  await expect.poll(keys, wait).toEqual([]);
});

test("a certificate in use can be replaced only by one that serves its hosts", async () => {
  const hosts = ["a.two.test", "b.two.test"];
  const set = (value: string, principal = "admin") => as(principal).secrets.set("two", { value });
  await set(testPem(hosts));
  await expose("/two", ...[...hosts, "never.two.test"].map((host) => ({ host, tls: { secret: "two" } })));
  await expect.poll(() => statusOf(hosts[0]), wait).toMatchObject({ status: "valid" });
  for (const [value, text] of [
    ["x", "no certificate"],
    [testPem(["a.two.test"]), "not for b.two.test"],
    [testPem(hosts, { days: -1 }), "expired"],
  ])
    await expect(set(value)).rejects.toMatchObject({ status: 422, body: expect.stringContaining(text) });
  await expect(set(testPem(["a.two.test"]), "guest")).rejects.toMatchObject({ status: 403 });
  await expect(as("admin").secrets.remove("two")).rejects.toMatchObject({ code: "inUse" });
  const pem = testPem(hosts);
  await set(pem);
  await expect.poll(keys, wait).toEqual([{ id: "secret:two", hosts, pem }]);
  await as("admin").apps.remove("/two", { force: true });
});

test("a route that asks for ACME while it is disabled names the flag", async () => {
  await expose("/three", { host: "three.test", tls: "acme" });
  await expect
    .poll(() => statusOf("three.test"), wait)
    .toMatchObject({ status: "failed", problem: expect.stringContaining("--acme_directory") });
  await expect(expose("/three", { host: "shop.localhost", tls: "acme" })).rejects.toMatchObject({ status: 422 });
  await as("admin").apps.remove("/three", { force: true });
});
