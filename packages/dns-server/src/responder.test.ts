import { Random } from "@mesolite/base";
import packet from "dns-packet";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { queryOf, summaryOf } from "../test/dns-client.ts";
import { task } from "../test/fake-master.ts";
import { testCatalog } from "../test/test-catalog.ts";

const web = "web.marathon.mesos";
const srv = "_web._tcp.marathon.mesos";

function withTasks(count, overrides = {}) {
  const discovery = { visibility: "FRAMEWORK", name: "web", ports: { ports: [{ number: 80 }] } };
  const tasks = Array.from({ length: count }, (_, i) => task(`t${i}`, "web", { ips: [`10.9.${i >> 8}.${i & 255}`], discovery }));
  return testCatalog(overrides).load({ tasks });
}

describe("responses", () => {
  it("are authoritative, shuffled, and echo the question in its case", () => {
    const dns = withTasks(5);
    expect(dns.response("Web.MARATHON.mesos")).toMatchObject({
      id: 7,
      flag_aa: true,
      flag_rd: true,
      questions: [{ name: "Web.MARATHON.mesos" }],
    });
    expect(new Set(Array.from({ length: 50 }, () => dns.response(web).answers[0].data)).size).toBe(5);
  });

  it.each([
    ["missing.mesos", "A", "NXDOMAIN", ["SOA"]],
    [web, "TXT", "NOERROR", ["SOA"]],
    [web, "AAAA", "NOERROR", ["SOA"]],
    ["_missing._tcp.marathon.mesos", "SRV", "NOERROR", []],
    ["mesos", "SOA", "NOERROR", ["SOA"]],
    ["mesos", "NS", "NOERROR", ["NS"]],
    ["mesos", "AXFR", "REFUSED", []],
  ])("to %s %s have the code %s and the authority records %j", (name, type, rcode, authorities) => {
    const response = withTasks(1).response(name, type);
    expect([response.rcode, response.answers, response.authorities.map((record) => record.type)]).toEqual([
      rcode,
      [],
      authorities,
    ]);
  });

  it("have the SOA record of mesos-dns", () => {
    const data = {
      mname: "ns1.mesos",
      rname: "root.ns1.mesos",
      serial: 42,
      refresh: 60,
      retry: 600,
      expire: 86_400,
      minimum: 60,
    };
    expect(withTasks(0).response("mesos", "SOA").authorities).toMatchObject([{ name: "mesos", ttl: 60, data }]);
  });

  it.each([
    [{}, 512, 29, true],
    [{ edns: 100 }, 512, 29, true],
    [{ edns: 1232 }, 1232, 74, true],
    [{ edns: 65_535 }, 4096, 253, true],
    [{ transport: "tcp" }, 65_535, 300, false],
  ])("with %j fit into %d bytes", (options, maxBytes, answers, flag_tc) => {
    const bytes = withTasks(300).send(queryOf(web, "A", options), options.transport);
    const response = packet.decode(bytes);
    expect(bytes.length).toBeLessThanOrEqual(maxBytes);
    expect([response.answers.length, response.flag_tc, response.additionals.length]).toEqual([
      answers,
      flag_tc,
      options.edns ? 1 : 0,
    ]);
  });

  it("lose their additional records first, and are truncated over TCP too", () => {
    const counts = (tasks, options, overrides) => {
      const { answers, additionals, flag_tc } = withTasks(tasks, overrides).response(srv, "SRV", options);
      return [answers.length, additionals.length, flag_tc];
    };
    expect([counts(7), counts(9), counts(20)]).toEqual([
      [7, 7, false],
      [9, 0, true],
      [10, 0, true],
    ]);
    expect(counts(20, {}, { setsTruncateBit: false })).toEqual([10, 0, false]);
    expect(counts(1_500, { transport: "tcp" })).toEqual([1_393, 0, true]);
  });

  it("name the right target in additional records beyond the range of compression pointers", () => {
    const { answers, additionals } = withTasks(500).response(srv, "SRV", { transport: "tcp" });
    expect(additionals.map(({ name }) => name)).toEqual(answers.map(({ data }) => data.target));
  });
});

describe("malformed messages", () => {
  const valid = queryOf(web);
  const edited = (offset, ...bytes) =>
    Buffer.concat([valid.subarray(0, offset), Buffer.from(bytes), valid.subarray(offset + bytes.length)]);

  it.each([
    ["a short header", valid.subarray(0, 11), undefined],
    ["a response", edited(2, 0x80), undefined],
    ["an update", edited(2, 5 << 3), "NOTIMP"],
    ["no question", edited(4, 0, 0), "FORMERR"],
    ["65,535 questions", edited(4, 255, 255), "FORMERR"],
    ["a compression loop", edited(12, 0xc0, 12), "FORMERR"],
    ["a cut question", valid.subarray(0, -1), "FORMERR"],
    ["a name of 256 bytes", queryOf(`${"a".repeat(63)}.`.repeat(3) + "b".repeat(62)), "FORMERR"],
    ["more than 4,096 bytes", Buffer.concat([valid, Buffer.alloc(4_096)]), "FORMERR"],
    ["another class", queryOf(web, "A", { class: "CH" }), "REFUSED"],
  ])("%s", (_, message, rcode) => {
    const response = withTasks(1).send(message);
    expect(response && packet.decode(response).rcode).toBe(rcode);
    expect(response?.length ?? 0).toBeLessThanOrEqual(message.length);
  });

  it("rejects an unknown EDNS version with BADVERS", () => {
    const response = withTasks(1).response(web, "A", { edns: 1232, opt: { ednsVersion: 1 } });
    expect(response).toMatchObject({ answers: [], additionals: [{ extendedRcode: 1, ednsVersion: 0 }] });
  });

  it("never cause an error or an invalid response", () => {
    const dns = withTasks(40);
    const random = new Random(Number(process.env.MESOLITE_SEED ?? 1));
    const names = [web, srv, "_http._tcp.1.tasks.db.mesolite.internal", "a.b.autoip.dcos.thisdcos.directory", "zk-1.zk"];
    const seeds = names.flatMap((name) => [queryOf(name, "ANY"), queryOf(name, "SRV", { edns: 1232 })]);
    const rcodes = new Set();
    for (let round = 0; round < 10_000; round++) {
      const seed = seeds[random.int(seeds.length)];
      const message = Buffer.from(random.chance(0.2) ? seed.subarray(0, random.int(seed.length)) : seed);
      for (let flips = random.int(4); flips >= 0 && message.length > 0; flips--)
        message[random.int(message.length)] = random.int(256);
      const response = dns.send(message);
      if (!response) continue;
      const { id, rcode } = packet.decode(response);
      if (id !== message.readUInt16BE() || response.length > 4_096)
        throw new Error(`Invalid response to ${message.toString("hex")}`);
      rcodes.add(rcode);
    }
    expect(dns.warnings).toEqual([]);
    expect([...rcodes]).toEqual(expect.arrayContaining(["NOERROR", "NXDOMAIN", "FORMERR", "NOTIMP", "REFUSED"]));
  });
});

it("forwards only for allowed clients, and answers its own names for every client", async () => {
  const forwarding = {
    forwarder: { forward: async () => undefined },
    zoneResolvers: new Map(),
    defaultResolvers: () => [{}],
    allowsClient: (address) => address === "10.0.0.1",
  };
  const dns = withTasks(1, { responder: { forwarding } });
  const rcodeOf = async (response) => packet.decode(await response).rcode;
  expect(await rcodeOf(dns.send(queryOf("example.test"), "udp", "203.0.113.9"))).toBe("REFUSED");
  expect(await rcodeOf(dns.send(queryOf(web), "udp", "203.0.113.9"))).toBe("NOERROR");
  expect(await rcodeOf(dns.send(queryOf("example.test"), "udp", "10.0.0.1"))).toBe("SERVFAIL");
  expect(await rcodeOf(dns.responder.localExchange(queryOf("example.test"), "172.30.0.2", "udp"))).toBe("SERVFAIL");
  expect([dns.responder.counts.forwarded, dns.warnings]).toEqual([2, [expect.stringContaining("--forward_clients")]]);
});

it("lets the query of a task wait for the first data, but not for ever", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const dns = testCatalog();
  const resolve = async () => summaryOf(await dns.responder.localExchange(queryOf(web), "172.17.0.2", "udp"));
  const early = resolve();
  await vi.advanceTimersByTimeAsync(2_000);
  const late = resolve();
  await vi.advanceTimersByTimeAsync(1_500);
  dns.load({ tasks: [task("a", "web")] });
  await vi.advanceTimersByTimeAsync(200);
  expect([await early, await late]).toEqual(["SERVFAIL", ["10.0.0.1"]]);
});
