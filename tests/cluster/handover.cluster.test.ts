// The real proxy and DNS server under the runner of `--foreground`, with clients that never retry.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { Agent, get, type ServerResponse } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test } from "vitest";
import { queryOf, sendTcp, sendUdp, summaryOf } from "../../packages/dns-server/test/dns-client.ts";
import { fakeMaster, task } from "../../packages/dns-server/test/fake-master.ts";
import { answering, mockResolver, poll, tempDir } from "../../packages/dns-server/test/test-server.ts";
import { ChildRunner } from "../../packages/member-server/src/components/child-runner.ts";
import { identityOf, runningPid, writePidFile } from "../../packages/member-server/src/components/pid-file.ts";
import { probe } from "../../packages/member-server/src/health/probe.ts";
import { layoutOf } from "../../packages/member-server/src/machine/layout.ts";
import { httpBackend, listener, sendHttp2, service } from "../../packages/proxy-server/test/proxy-lab.ts";
import { FakeServiceFeed } from "../../packages/service/test/fake-service-feed.ts";
import { repository } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";

function supervised(name: "proxy" | "dns", flags: object) {
  const layout = layoutOf(`${tempDir()}/${"long".repeat(30)}`);
  const open = () => new ChildRunner({ layout, config: { supervisor: "foreground" }, log: silentLog });
  let runner = open();
  onTestFinished(() => runner.close());
  return {
    runner: () => runner,
    pid: () => runningPid(layout.pidFile(name))!,
    takeovers: () => readFileSync(`${layout.logs}/${name}.log`, "utf8").split("Took over the ports").length - 1,
    ensure(more = {}) {
      const words = Object.entries({ ip: "127.0.0.1", work_dir: layout.workDir(name), ...flags, ...more }).map(
        ([key, value]) => `--${key}=${value}`,
      );
      const args = [`${repository}/dist/mesolite.js`, name, ...words];
      return runner.ensure(name, { command: process.execPath, args, env: {}, handsOverPorts: true });
    },
    async upgradeMember() {
      writePidFile(layout.pidFile("installer"), process.pid);
      await runner.close();
      rmSync(layout.pidFile("installer"));
      runner = open();
    },
  };
}

/** Waits until each client succeeds, and then repeats it. The result stops them, and returns their distinct outcomes. */
async function startLoad(expected: string, ...clients: (() => Promise<unknown>)[]): Promise<() => Promise<string[]>> {
  for (const client of clients) await poll(() => client().then(String)).toBe(expected);
  const [outcomes, stopped] = [new Set<string>(), new AbortController()];
  const loops = clients.map(async (client) => {
    for (; !stopped.signal.aborted; await sleep(2)) outcomes.add(await client().then(String, String));
  });
  onTestFinished(() => stopped.abort());
  return async () => {
    stopped.abort();
    await Promise.all(loops);
    return [...outcomes];
  };
}

function fetchText(port: number, options = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    const request = { host: "127.0.0.1", port, agent: false, headers: { host: "shop.test" }, ...options };
    get(request, (response) => resolve(text(response))).on("error", reject);
  });
}

async function startProxy() {
  const [port, admin, tcp, udp] = await freePorts(4);
  const polls: ServerResponse[] = [];
  const web = await httpBackend(({ url }, response) => (url === "/poll" ? polls.push(response) : response.end("ok")));
  const echo = createSocket("udp4", (message, from) => echo.send(message, from.port, from.address));
  await once(echo.bind(0, "127.0.0.1"), "listening");
  onTestFinished(() => void echo.close());
  const feed = await FakeServiceFeed.start([
    service("/echo", [echo.address().port], { routes: [], extendedListeners: [listener(udp, { mode: "udp" })] }),
    service("/web", [web.port], { listeners: [listener(tcp)] }),
  ]);
  const proxy = supervised("proxy", { marathon: feed.url, port, https_port: 0, admin_port: admin });
  await proxy.ensure();
  await poll(() => fetchText(tcp)).toBe("ok");
  const target = { address: { host: "127.0.0.1", port: admin }, send: { method: "GET", path: "/health" } };
  const health = async () => (await probe(target, new AbortController().signal)).kind;
  return { ...proxy, port, tcp, udp, polls, health, usedPort: web.port };
}

test("the proxy loses nothing through new flags, SIGTERM and an upgrade, and finishes a long poll meanwhile", async () => {
  const { port, tcp, udp, polls, ...proxy } = await startProxy();
  const first = proxy.pid();
  const [busy, idle] = [new Agent({ keepAlive: true }), new Agent({ keepAlive: true })];
  const session = connectHttp2(`http://127.0.0.1:${port}`);
  const stopLoad = await startLoad(
    "ok",
    () => fetchText(port),
    () => fetchText(port, { agent: busy }),
    () => fetchText(tcp),
    () => sendUdp(udp, "ok"),
    async () => (await sendHttp2(session)).body,
  );
  const longPoll = fetchText(port, { path: "/poll" });
  await fetchText(port, { agent: idle });
  await poll(() => polls.length).toBe(1);

  await proxy.ensure({ stall_timeout: "2mins" });
  await poll(proxy.takeovers).toBe(1);
  await poll(proxy.health).toBe("responded");
  process.kill(proxy.pid(), "SIGTERM");
  await poll(proxy.takeovers).toBe(2);
  await poll(proxy.health).toBe("responded");
  await proxy.upgradeMember();
  await proxy.ensure();
  await poll(proxy.takeovers).toBe(3);
  expect(await stopLoad()).toEqual(["ok"]);

  expect(Object.keys(idle.freeSockets)).toHaveLength(1);
  expect(await fetchText(port, { agent: idle })).toBe("ok");
  polls[0].end("late");
  expect(await longPoll).toBe("late");
  session.close();
  await poll(() => identityOf(first)).toBeUndefined();
  const second = createSocket({ type: "udp4", reuseAddr: true });
  onTestFinished(() => void second.close());
  await expect(once(second.bind(udp, "127.0.0.1"), "listening")).rejects.toThrow("EADDRINUSE");
});

test("the old proxy serves while the new one fails, does not pass for it, and stops with the machine", async () => {
  const { port, tcp, ...proxy } = await startProxy();
  const stopLoad = await startLoad(
    "ok",
    () => fetchText(port),
    () => fetchText(tcp),
  );
  await proxy.ensure({ https_port: proxy.usedPort });
  await poll(() => proxy.runner().status()[0].lastError).toContain("already in use");
  expect(await proxy.health()).toBe("closed");
  await proxy.ensure();
  await poll(proxy.takeovers).toBe(1);
  await poll(proxy.health).toBe("responded");
  await proxy.ensure({ port: "invalid" });
  expect(await stopLoad()).toEqual(["ok"]);
  await proxy.runner().close();
  await expect(fetchText(port)).rejects.toThrow("ECONNREFUSED");
});

test("a new proxy moves to an overlapping address, and closes a port that it no longer wants", async () => {
  const { port, ...proxy } = await startProxy();
  await proxy.ensure({ admin_port: 0, ip: "127.1" });
  await poll(proxy.takeovers).toBe(1);
  expect([await fetchText(port), await proxy.health()]).toEqual(["ok", "closed"]);
});

test("the DNS server loses no query, also if it is still forwarding one or if its successor fails", async () => {
  const [port] = await freePorts(1);
  const master = await fakeMaster({ tasks: [task("a", "web", { on: 1, ports: [31000] })] });
  const upstream = await mockResolver((query) => sleep(50, answering("10.0.0.1")(query)));
  const isolated = { http_ip: "127.0.0.1", http_port: 0, vip_mode: "off", resolver_dir: "", resolv_conf: "/dev/null" };
  const dns = supervised("dns", { ...isolated, master: master.address, port, resolvers: upstream.text });
  await dns.ensure();
  const [first, query] = [dns.pid(), queryOf("web.marathon.mesos")];
  let count = 0;
  const stopLoad = await startLoad(
    "10.0.0.1",
    async () => summaryOf((await sendTcp(port, query))[0]),
    () => sendUdp(port, query).then(summaryOf),
    () => sendUdp(port, queryOf(`n${count++}.example.test`)).then(summaryOf),
  );
  await dns.ensure({ http_port: upstream.port });
  await poll(() => dns.runner().status()[0].lastError).toContain("already in use");
  await dns.ensure();
  await poll(() => identityOf(first)).toBeUndefined();
  expect([dns.takeovers(), await stopLoad()]).toEqual([1, ["10.0.0.1"]]);
});
