import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import packet from "dns-packet";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { fakeEndpoint, fakeService, FakeServiceFeed } from "../../service/test/fake-service-feed.ts";
import { queryOf, sendTcp, sendUdp, summaryOf } from "../test/dns-client.ts";
import { agent, fakeMaster, framework, task, taskUpdated } from "../test/fake-master.ts";
import { answering, mockResolver, poll, tempDir, testServer } from "../test/test-server.ts";

const web = (id, on) => task(id, "web", { on, ports: [31000] });
const endpoint = (id, on) => fakeEndpoint(id, 31000, { agentId: `c-S${on}`, host: `node${on}.invalid` });
const webService = fakeService("/web", { endpoints: [endpoint("a", 1), endpoint("b", 2)] });

async function marathonWith(services) {
  return Object.assign(await FakeServiceFeed.start(services), { frameworkId: "marathon-id" });
}

function configFile(config) {
  const path = join(tempDir(), "config.json");
  writeFileSync(path, JSON.stringify(config));
  return path;
}

describe("the DNS server", () => {
  it("notifies systemd that it has started, even if no master leads", async () => {
    const dir = tempDir();
    writeFileSync(`${dir}/systemd-notify`, '#!/bin/sh\necho "$@" > "$NOTIFY_SOCKET"\n', { mode: 0o755 });
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv("PATH", dir).stubEnv("NOTIFY_SOCKET", `${dir}/notified`);
    await testServer({ master: (await fakeMaster(undefined)).address });
    expect(readFileSync(`${dir}/notified`, "utf8")).toBe("READY=1\n");
  });

  it("returns SERVFAIL until a master leads, and then follows its events with one subscription", async () => {
    const master = await fakeMaster(undefined);
    const dns = await testServer({ master: master.address });
    expect(await dns.resolve("web.marathon.mesos")).toBe("SERVFAIL");
    expect([await dns.statusOf("/health"), await dns.statusOf("/v1/hosts/leader.mesos")]).toEqual([503, 503]);
    master.state = { tasks: [web("a", 1)] };
    await poll(() => dns.resolve("web.marathon.mesos")).toEqual(["10.0.0.1"]);
    master.requests.length = 0;
    master.send({ type: "TASK_ADDED", task_added: { task: web("b", 2) } });
    master.send(taskUpdated("a", "TASK_KILLED"));
    await poll(() => dns.resolve("web.marathon.mesos")).toEqual(["10.0.0.2"]);
    expect(master.requests).toEqual([]);
    expect(await dns.resolve("leader.mesos")).toEqual(["10.0.1.1"]);
    expect(await dns.resolve("ns1.mesos")).toEqual(["127.0.0.1"]);
    expect(await dns.resolve("web.mesolite.internal")).toBe("NXDOMAIN");
    expect(await dns.get("/health")).toEqual({ master: "connected", marathon: "disabled" });
  });

  it("keeps its records through a restart without masters and Marathon, and through the failover that follows", async () => {
    const master = await fakeMaster({ tasks: [web("a", 1), web("b", 2)] });
    const marathon = await marathonWith([webService]);
    const flags = { master: master.address, marathon: marathon.url, work_dir: tempDir() };
    const first = await testServer(flags);
    await poll(() => first.get("/health")).toEqual({ master: "connected", marathon: "connected" });
    await first.stop();
    master.state = undefined;
    marathon.failWith = 503;

    const dns = await testServer(flags);
    expect(await dns.resolve("web.marathon.mesos")).toEqual(["10.0.0.1", "10.0.0.2"]);
    expect(await dns.resolve("leader.mesos")).toEqual(["10.0.1.1"]);
    await poll(() => dns.resolve("web.mesolite.internal")).toEqual(["10.0.0.1", "10.0.0.2"]);
    await poll(() => dns.get("/health")).toEqual({ master: "stale", marathon: "stale" });
    // These apps may have been created while the server was down.
    for (const name of ["new.mesolite.internal", "new.marathon.mesos"]) expect(await dns.resolve(name)).toBe("SERVFAIL");

    Object.assign(master, { leader: "10.0.1.2", state: { agents: [], recovered: [agent(1), agent(2)], frameworks: [] } });
    await poll(async () => (await dns.get("/health")).master).toBe("connected");
    expect(await dns.resolve("leader.mesos")).toEqual(["10.0.1.2"]);
    expect(await dns.resolve("new.marathon.mesos")).toBe("NXDOMAIN");
    expect(await dns.resolve("web.marathon.mesos")).toEqual(["10.0.0.1", "10.0.0.2"]);
    master.send({ type: "AGENT_ADDED", agent_added: { agent: agent(1) } });
    await poll(() => dns.resolve("web.marathon.mesos")).toEqual(["10.0.0.2"]);
  });

  it("answers from a cache file that 4ebc1bbc wrote", async () => {
    const flags = { master: (await fakeMaster(undefined)).address, work_dir: tempDir() };
    copyFileSync(new URL("../test/cluster-4ebc1bbc.jsonl", import.meta.url), join(flags.work_dir, "cluster.jsonl"));
    expect(await (await testServer(flags)).resolve("web.marathon.mesos")).toEqual(["10.0.0.1"]);
  });

  it("ignores a cache file whose contents have changed", async () => {
    const master = await fakeMaster({ tasks: [web("a", 1)] });
    const flags = { master: master.address, work_dir: tempDir() };
    const first = await testServer(flags);
    await poll(() => first.statusOf("/health")).toBe(200);
    await first.stop();
    master.state = undefined;
    const path = join(flags.work_dir, "cluster.jsonl");
    writeFileSync(path, readFileSync(path, "utf8").replace('"10.0.0.1"', "null"));
    const dns = await testServer(flags);
    expect(await dns.resolve("web.marathon.mesos")).toBe("SERVFAIL");
    expect(dns.logged).toContain(`Ignoring the cached records in ${path}: the file is incomplete or damaged`);
  });

  it("holds a draining endpoint only if an answer may still be cached", async () => {
    const master = await fakeMaster({ tasks: [web("a", 1), web("b", 2), task("c", "quiet")] });
    const marathon = await marathonWith([webService, fakeService("/quiet", { endpoints: [endpoint("c", 1)] })]);
    const dns = await testServer({ master: master.address, marathon: marathon.url });
    await poll(() => dns.statusOf("/health")).toBe(200);
    await dns.resolve("web.marathon.mesos");
    const isWebReleased = marathon.drain("/web", "a");
    await poll(marathon.drain("/quiet", "c")).toBe(true);
    expect(isWebReleased()).toBe(false);
    for (const name of ["web.mesolite.internal", "web.marathon.mesos"]) expect(await dns.resolve(name)).toEqual(["10.0.0.2"]);
  });

  it("serves the HTTP API of mesos-dns", async () => {
    const master = await fakeMaster({
      tasks: [task("shop_web.1", "web", { ports: [31000] })],
      frameworks: [framework("marathon", { hostname: "localhost" })],
    });
    const dns = await testServer({ master: master.address });
    await poll(() => dns.resolve("marathon.mesos")).toEqual(["127.0.0.1"]);
    const host = "web-i74gz-s1.marathon.slave.mesos.";
    expect(await dns.get("/v1/hosts/WEB.marathon.mesos")).toEqual([{ host: "web.marathon.mesos.", ip: "10.0.0.1" }]);
    expect(await dns.get("/v1/hosts/missing.mesos")).toEqual([{ host: "", ip: "" }]);
    expect(await dns.get("/v1/services/_web._tcp.marathon.mesos")).toEqual([
      { service: "_web._tcp.marathon.mesos", host, ip: "10.0.0.1", port: "31000" },
    ]);
    expect(await dns.get("/v1/services/example.com")).toEqual([{ service: "", host: "", ip: "", port: "" }]);
    expect(await dns.statusOf("/v1/hosts/web.marathon.mesos/ports")).toBe(501);
    expect(Object.keys(await dns.get("/v1/version"))).toEqual(["Service", "Version", "URL"]);
    const { frameworks } = await dns.get("/v1/enumerate");
    expect(frameworks).toMatchObject([{ name: "marathon", tasks: [{ name: "web", id: "shop_web.1" }] }]);
    expect(frameworks[0].tasks[0].records).toContainEqual({
      name: "_web._udp.marathon.mesos.",
      host: `${host}:31000`,
      rtype: "SRV",
    });
    expect(await dns.get("/v1/axfr")).toMatchObject({
      TTL: 60,
      Mname: "ns1.mesos.",
      Domain: "mesos",
      Records: {
        As: { [host]: ["10.0.0.1"], "leader.mesos.": ["10.0.1.1"] },
        SRVs: { "_leader._tcp.mesos.": ["leader.mesos.:5050"] },
      },
    });
    const metrics = await (await fetch(`${dns.url}/metrics`)).text();
    expect(metrics).toContain("\ndns_tasks 1\n");
    const page = readFileSync(new URL("../../../docs/reference/dns-records.md", import.meta.url), "utf8");
    expect(metrics.match(/^dns_\w+/gm).filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
  });

  it("runs from a config.json with authentication, a standby master and zone resolvers", async () => {
    const standby = await fakeMaster(undefined, { authorization: `Basic ${btoa("dns:s3cret")}` });
    const master = await fakeMaster({ tasks: [web("a", 1)] }, { authorization: `Basic ${btoa("dns:s3cret")}` });
    const [outside, corp] = [await mockResolver(answering("192.0.2.1")), await mockResolver(answering("192.0.2.2"))];
    const config = configFile({
      masters: [standby.address, master.address],
      mesosAuthentication: "basic",
      mesosCredentials: { Principal: "dns", Secret: "s3cret" },
      DOMAIN: "Example.Test",
      ttl: 7,
      resolvers: [outside.text],
      zoneResolvers: { corp: [corp.text], "legacy.example.test": [corp.text] },
      enumerationOn: false,
      stateTimeoutSeconds: 5,
      colour: "blue",
    });
    const dns = await testServer({ config });
    await poll(() => dns.resolve("web.marathon.example.test")).toEqual(["10.0.0.1"]);
    expect(packet.decode(await sendUdp(dns.port, queryOf("leader.example.test"))).answers[0].ttl).toBe(7);
    expect(await dns.resolve("web.marathon.mesos")).toEqual(["192.0.2.1"]);
    for (const name of ["db.corp", "db.legacy.example.test"]) expect(await dns.resolve(name)).toEqual(["192.0.2.2"]);
    expect(await dns.statusOf("/v1/enumerate")).toBe(404);
    const shown = await dns.get("/v1/config");
    expect(shown).toMatchObject({ Domain: "example.test", TTL: 7, Port: dns.port });
    expect(JSON.stringify(shown)).not.toContain("s3cret");
    expect(dns.logged).toEqual([
      expect.stringContaining("stateTimeoutSeconds is ignored"),
      expect.stringContaining("colour is ignored"),
    ]);
  });

  it("forwards to the resolvers in resolv.conf, but never to itself", async () => {
    const master = await fakeMaster({});
    const resolv_conf = join(tempDir(), "resolv.conf");
    const upstream = await mockResolver(answering("192.0.2.1"));
    const { port, stop } = await testServer({ master: master.address });
    await stop();
    writeFileSync(resolv_conf, `nameserver 127.0.0.1:${port}\n`);
    const dns = await testServer({ master: master.address, port, resolv_conf });
    expect(await dns.resolve("example.test")).toBe("REFUSED");
    expect(dns.logged).toEqual([expect.stringContaining("has no name server other than this one")]);
    writeFileSync(resolv_conf, `# comment\nsearch test\nnameserver 127.0.0.1:${port}\nnameserver ${upstream.text} # mock\n`);
    await poll(() => dns.resolve("example.test")).toEqual(["192.0.2.1"]);
    expect((await sendTcp(dns.port, queryOf("other.test"))).map(summaryOf)).toEqual([["192.0.2.1"]]);
    expect(await dns.resolve("other.test")).toEqual(["192.0.2.1"]);
    expect(upstream.queries.map(({ transport }) => transport)).toEqual(["udp", "tcp"]);
  });

  it("checks containers only for valid requests of local programs", async () => {
    const { url } = await testServer({ master: (await fakeMaster({})).address });
    const post = (query, headers) => fetch(`${url}/v1/container-check${query}`, { method: "POST", headers });
    expect(await (await post("")).json()).toMatchObject({ outcome: "skipped", text: "the resolver for tasks is disabled" });
    for (const ports of ["x", "0-5", "9-8", "1-70000"]) expect((await post(`?ports=${ports}`)).status).toBe(400);
    expect((await post("", { origin: "http://site.test" })).status).toBe(403);
  });

  it("names the flag if its port is in use", async () => {
    const [master, holder] = [await fakeMaster({}), await mockResolver(() => undefined)];
    await expect(testServer({ master: master.address, port: holder.port })).rejects.toMatchObject({
      code: "addressInUse",
      message: expect.stringContaining(`dns: --port: ${holder.text} is already in use`),
    });
  });
});
