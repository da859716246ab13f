/** The settings of `expose` reach a proxy through a real Marathon, in front of real tasks. */
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { get } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Client, credentials } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MarathonClient } from "../../packages/client/src/index.ts";
import * as start from "../../packages/cluster/test/start.ts";
import { proxyService } from "../../packages/proxy-server/src/service.ts";
import { startProxy } from "../../packages/proxy-server/src/start-proxy.ts";
import { silentLog } from "../../packages/runtime/src/index.ts";
import { parseDaemonFlags } from "../../packages/service/src/define-service.ts";
import { eventually } from "../support/eventually.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("route-settings");
let master, agent, marathon, proxy, client, marathonPort;

const newMarathon = () => start.marathon(join(scratch.path, "marathon"), master, "--http_port", String(marathonPort));
function newProxy() {
  const ports = ["--ip=127.0.0.1", "--port=0", "--https_port=0", "--admin_port=0"];
  const argv = [...ports, `--marathon=${marathon.url}`, `--work_dir=${join(scratch.path, "proxy")}`];
  return startProxy(parseDaemonFlags(proxyService, { program: "proxy", argv, env: {} }).flags, silentLog);
}

beforeAll(async () => {
  const ports = await freePorts(4);
  marathonPort = ports.pop();
  master = await start.master();
  agent = await start.agent(scratch.path, master, `--resources=ports:[${ports.map((port) => `${port}-${port}`).join()}]`);
  marathon = await newMarathon();
  proxy = await newProxy();
  client = new MarathonClient({ url: marathon.url });
  await eventually("Marathon leads", () => client.info());
});

afterAll(async () => {
  await client.groups.remove("/shop", { force: true });
  await eventually("the tasks end", async () => (await client.deployments.list()).length === 0);
  for (const daemon of [proxy, marathon, agent, master]) await daemon.stop();
  scratch.remove();
});

const deploy = (name, code, expose) =>
  client.apps.put(`/shop/${name}`, { args: [process.execPath, "-e", code], cpus: 0.1, mem: 64, expose }, { force: true });
const serving = (handler) => `http.createServer(${handler}).listen(process.env.PORT0, "127.0.0.1")`;
const exposeWeb = (settings) =>
  deploy("web", serving("(q, r) => r.setHeader('user', String(q.headers.user)).end()"), { host: "shop.test", ...settings });
const responds = (status, { auth, ...headers } = {}) =>
  eventually(`status ${status}`, async () => {
    const options = { host: "127.0.0.1", port: proxy.port, auth, headers: { host: "shop.test", ...headers }, agent: false };
    const [response] = await once(get(options), "response");
    return response.resume().statusCode === status && response.headers;
  });
const explains = (text) => eventually(text, async () => JSON.stringify(await client.apps.explain("/shop/web")).includes(text));

test("passwords come from a secret, change with it, and survive a restart without Marathon", async () => {
  const setUsers = (value) => client.secrets.set("shop/users", { value });
  await setUsers("hunter2");
  await exposeWeb({ basicAuth: { secret: "shop/users" }, redirectFrom: ["www.shop.test"] });
  await explains("line 1 is not USER:PASSWORD");
  await responds(503);
  await setUsers("ann:hunter2\nbob:secret");
  await responds(200, { auth: "bob:secret" });
  expect((await responds(301, { host: "www.shop.test" })).location).toBe("http://shop.test/");
  await expect(setUsers("typo")).rejects.toMatchObject({ status: 422 });
  await setUsers("ann:hunter2");
  await responds(401, { auth: "bob:secret" });

  await marathon.stop();
  await proxy.stop();
  proxy = await newProxy();
  await responds(200, { auth: "ann:hunter2" });
  await responds(401);
  const cache = join(scratch.path, "proxy/certificates");
  expect(readFileSync(join(cache, readdirSync(cache)[0]), "utf8")).not.toContain("hunter2");
  marathon = await newMarathon();
  await eventually("the secret is removed", () => client.secrets.remove("shop/users", { force: true }).then(() => true));
  await responds(503, { auth: "ann:hunter2" });
});

test("an app without a route decides on access, and explain counts the failures", async () => {
  await exposeWeb({ forwardAuth: { app: "login", path: "/", copyHeaders: ["User"] } });
  await explains("/shop/login of forwardAuth does not exist");
  await deploy("login", serving("(q, r) => r.writeHead(q.headers.cookie ? 200 : 302, { user: 'ann' }).end()"));
  await responds(302);
  expect((await responds(200, { cookie: "a", user: "root" })).user).toBe("ann");
  await exposeWeb({ allow: ["192.0.2.0/24"] });
  await responds(403);
  await explains("1 with address_denied");
});

test("a gRPC client streams in both directions by host name", async () => {
  const code = `const grpc = require(${JSON.stringify(createRequire(import.meta.url).resolve("@grpc/grpc-js"))});
    const server = new grpc.Server();
    const chat = (call) => call.on("data", (text) => call.write(text.toUpperCase())).on("end", () => call.end());
    server.register("/Chat/Talk", chat, Buffer.from, String, "bidi");
    server.bindAsync("127.0.0.1:" + process.env.PORT0, grpc.ServerCredentials.createInsecure(), () => {});`;
  await deploy("chat", code, { host: "chat.test", protocol: "grpc" });
  await responds(415, { host: "chat.test" });
  const grpc = new Client(`127.0.0.1:${proxy.port}`, credentials.createInsecure(), { "grpc.default_authority": "chat.test" });
  const call = grpc.makeBidiStreamRequest("/Chat/Talk", (text) => Buffer.from(text), String);
  for (const text of ["one", "two"]) {
    call.write(text);
    expect(await once(call, "data")).toEqual([text.toUpperCase()]);
  }
  expect(await once(call.end().resume(), "status")).toMatchObject([{ code: 0 }]);
  grpc.close();
});
