import { expect, test } from "vitest";
import { clusterApiOperations, type NewUser } from "@mesolite/api";
import { withFakeZooKeeper } from "./test-cluster.ts";

const rejects = (request: Promise<unknown>, code: string) => expect(request).rejects.toMatchObject({ code });
const loginOf = ({ name, password }: NewUser) => ({ principal: name, secret: password });

test("users are added, reset and removed, and every machine follows", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const soon = { timeout: 5_000 };
  const ann = await a.client().addUser({ name: "ann", role: "deployer", groups: ["/shop"] });
  await expect.poll(() => b.read("acls"), soon).toContain('"/shop/%"');
  expect(b.read("agentCredentials")).toContain('"ann"');
  expect(b.read("view") + b.read("agentCredentials")).not.toMatch(/sha256/i);
  expect(a.read("state") + a.read("masterCredentials") + a.auditLog).not.toContain(ann.password);
  expect((await a.client().users())[1]).toEqual({
    createdBy: "admin",
    name: "ann",
    role: "deployer",
    groups: ["/shop"],
    runAs: ["nobody"],
  });
  await rejects(a.client().addUser({ name: "ann", role: "viewer" }), "alreadyExists");
  await rejects(a.client().removeUser("admin"), "conflict");

  // The stand-in master takes no quota, so the change is stored with a warning.
  const data = await a.client().call("POST /teams", { body: { name: "data", weight: 2 } });
  expect(data.warnings).toEqual([expect.stringContaining("not applied the new weight")]);
  expect(a.read("acls")).toContain('"/data/%"');
  expect((await a.client(loginOf(ann)).call("GET /teams")).teams.map(({ name }) => name)).toEqual(["shop"]);

  for (const client of [a.client(loginOf(ann)), a.client(b.credential)]) {
    await rejects(client.call("POST /teams/{name}", { params: { name: "shop" }, body: { limit: {} } }), "forbidden");
    await rejects(client.users(), "forbidden");
    await rejects(client.addUser({ name: "eve", role: "admin" }), "forbidden");
    await rejects(client.removeUser("ann"), "forbidden");
    await rejects(client.resetPassword("admin"), "forbidden");
  }

  // Every route checks the access and the size first. The two that take a file have their own limits.
  const oversized = (login, { method, path }) =>
    a.client(login).connection.request(method, `/v2/cluster${path.replace(/\{\w+\}/g, "x")}`, {
      body: " ".repeat(2 ** 16 + 1),
      headers: { "Content-Length": String(2 ** 16 + 1) },
    });
  for (const operation of Object.values(clusterApiOperations).filter(({ method }) => method !== "GET")) {
    if (operation.access === "admin") await rejects(oversized(loginOf(ann), operation), "forbidden");
    if (operation.body?.shape.type !== "string") await rejects(oversized(undefined, operation), "payloadTooLarge");
  }

  const renewed = await a.client(loginOf(ann)).resetPassword("ann");
  await rejects(a.client(loginOf(ann)).whoami(), "unauthenticated");
  expect(await a.client(loginOf(renewed)).whoami()).toMatchObject({ principal: "ann", role: "deployer", teams: ["shop"] });

  await a.client().removeUser("ann");
  await rejects(a.client(loginOf(renewed)).whoami(), "unauthenticated");
  await expect.poll(() => b.read("agentCredentials") + b.read("acls"), soon).not.toContain('"ann"');
});

test("once a team has a limit, a mistyped group creates no team", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const ofMaster = { "/quota": { configs: [{ role: "shop", limits: { cpus: { value: 2 } } }] }, "/weights": [] };
  cluster.override = ({ url = "" }) => (url.startsWith("/v2/apps") ? { apps: [] } : ofMaster[url]);
  const client = a.client();
  const add = (name: string, ...groups: string[]) => client.addUser({ name, role: "deployer", groups });
  const setRoles = (value: string) => client.call("POST /settings/changes", { body: { edits: [{ key: "login.roles", value }] } });
  await add("ann", "/shop");
  await client.call("POST /teams/{name}", { params: { name: "shop" }, body: { limit: { cpus: 2 } } });
  await expect(add("bob", "/shop", "shpo/web")).rejects.toThrow("mesolite team add shpo");
  await expect(client.addUser({ name: "spark", role: "framework", groups: ["/shpo"] })).rejects.toThrow("does not exist");
  await expect(setRoles("ops=admin,developers=/shpo")).rejects.toThrow("mesolite team add shpo");
  expect((await client.call("GET /teams")).teams.map(({ name }) => name)).toEqual(["shop"]);
  await add("bob", "/shop/web");
  await setRoles("ops=admin,developers=/shop");
});
