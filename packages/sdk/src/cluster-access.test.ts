import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { tlsTrusting } from "@mesolite/client/contexts";
import { basicAuthorization } from "@mesolite/http-api";
import { agentUnit, clusterPassword, listLocator } from "@mesolite/net";
import { makeCa, makeCertificate } from "@mesolite/net/make-certificates";
import { encodeRecord, scheduler } from "@mesolite/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { MasterClient } from "./clients.ts";
import { clusterAccess } from "./cluster-access.ts";
import { Scheduler, type SchedulerOptions } from "./scheduler.ts";

const validity = { from: new Date(0), until: new Date("2049-01-01"), keyType: "ec" } as const;
const ca = makeCa({ name: "CA", ...validity });
const credential = { principal: "etl", secret: clusterPassword() };

async function startMaster(unit = "masters") {
  const { certificate: cert, key } = makeCertificate(ca, { name: "m", unit, hosts: ["127.0.0.1"], ...validity });
  const master = { url: "", leader: "", requests: 0, logins: 0 };
  const server = createServer({ cert, key }, ({ url = "", headers }, response) => {
    master.requests++;
    if (headers.authorization !== undefined) master.logins++;
    const subscribed = scheduler.Event.encode({ type: "SUBSCRIBED", subscribed: { framework_id: { value: "F" } } });
    if (master.leader === "") response.writeHead(503).end();
    else if (url === "/redirect" || master.leader !== master.url) response.writeHead(307, { Location: master.leader }).end();
    else if (headers.authorization !== basicAuthorization(credential)) response.writeHead(401).end();
    else if (url === "/api/v1/scheduler") response.write(encodeRecord(subscribed));
    else response.end(decodeURIComponent(url));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  master.url = master.leader = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return master;
}

function logIn(master: readonly string[], login = credential): void {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-context-"));
  const prod = { master, marathon: master, clusterId: "c", zookeeper: "zk://a:2281,b:2281/mesos", ca: ca.certificate, ...login };
  mkdirSync(join(dir, "mesolite"));
  writeFileSync(join(dir, "mesolite/contexts.json"), JSON.stringify({ current: "prod", contexts: { prod } }));
  vi.stubEnv("XDG_CONFIG_HOME", dir);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(dir, { recursive: true });
  });
}

function newScheduler(options: Partial<SchedulerOptions> = {}): Scheduler {
  const made = new Scheduler({ framework: { name: "x" }, ...options });
  onTestFinished(() => made.stop());
  return made;
}

const firstFailure = (): Promise<string> => new Promise((onDisconnected) => void newScheduler({ onDisconnected }).start());
const urls = ["https://a:5050", "https://b:5050"];

test.for([undefined, "b:5050", "https://a:5050/, b:5050", "zk://b:2281/mesos"])(
  "the address %s selects the context",
  (address) => {
    logIn(urls);
    expect(clusterAccess("master", address, {})).toMatchObject({ addresses: urls, login: { credential } });
  },
);

test.for(["c:5050", "a:5050,c:5050", "http://a:5050", "zk://a:2281/other", "zk://a:2281,c:2281/mesos"])(
  "%s gets nothing from the context",
  (address) => {
    logIn(urls);
    expect(clusterAccess("master", address, {})).toEqual({ addresses: expect.any(Array) as unknown, login: {} });
  },
);

test("variables take precedence over the current context", () => {
  logIn(urls);
  vi.stubEnv("MESOLITE_CONTEXT", "typo");
  expect(() => newScheduler()).toThrow('There is no context "typo"');
  vi.stubEnv("MESOLITE_CONTEXT", "local");
  expect(clusterAccess("master", undefined, {})).toEqual({ addresses: ["http://127.0.0.1:5050"], login: {} });
  vi.stubEnv("MESOLITE_CONTEXT", "prod");
  vi.stubEnv("MESOLITE_MASTER", "c:5050");
  expect(clusterAccess("master", undefined, {})).toEqual({ addresses: ["c:5050"], login: {} });
});

test("a scheduler and a client without options log in at the leader only", async () => {
  const [standby, leader] = [await startMaster(), await startMaster()];
  standby.leader = leader.url;
  logIn([standby.url, leader.url]);
  expect(await newScheduler().start()).toBe("F");
  expect(await new MasterClient().taskOutput("F", { task_id: { value: "T" }, agent_id: { value: "A" } })).toBe(
    "/agents/A/files/download?path=/frameworks/F/executors/T/runs/latest/stdout",
  );
  expect(standby.logins).toBe(0);
});

test("the password goes neither to an agent machine nor to a plain server", async () => {
  const [master, agent] = [await startMaster(), await startMaster(agentUnit)];
  logIn([master.url]);
  master.leader = agent.url;
  expect(await firstFailure()).toContain("is an agent machine");
  await expect(new MasterClient().flags()).rejects.toThrow("is an agent machine");
  master.leader = agent.url.replace("https", "http");
  expect(await firstFailure()).toContain("changes the scheme");
  await expect(new MasterClient().flags()).rejects.toThrow("changes the scheme");
  expect(agent.logins).toBe(0);
});

test("an outdated password fails the start", async () => {
  logIn([(await startMaster()).url], { ...credential, secret: clusterPassword() });
  await expect(newScheduler().start()).rejects.toThrow('Run "mesolite login"');
});

test("a list keeps its leader until another master confirms that it leads", async () => {
  const [first, second] = [await startMaster(), await startMaster()];
  second.leader = first.url;
  const locator = listLocator(() => [second.url, first.url], tlsTrusting(ca.certificate), 1);
  onTestFinished(() => locator.stop());
  const changes: unknown[] = [];
  await locator.start(() => changes.push(locator.current()));
  first.leader = "";
  await vi.waitUntil(() => second.requests > 3, 10_000);
  expect([locator.current(), changes]).toEqual([first.url, []]);
  second.leader = second.url;
  await vi.waitUntil(() => changes.length > 0, 10_000);
  expect(changes).toEqual([second.url]);
});
