import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { testCatalog } from "../../test/test-catalog.ts";
import { parseClusterLines } from "./cluster-cache.ts";

// Do not edit these lines: servers read the files that earlier releases have written.
const format1 = [
  '{"format":1,"masters":{"hosts":["m1"],"leader":{"host":"10.0.1.1","port":5050}}}',
  '{"host":["m1",["10.0.1.1"]]}',
  '{"agent":{"id":"c-S1","address":"10.0.0.1","port":5051}}',
  '{"framework":{"id":"f","name":"kafka"}}',
  '{"task":{"id":"shop_web.1","frameworkId":"f","agentId":"c-S1","name":"broker","isRunning":true,"isHealthy":true,"discovery":{"name":"broker","ports":[{"number":9092,"name":"api","protocol":"tcp"}]},"portRanges":[[31000,31000]],"hasHostPort":true,"addresses":{"netinfo":["10.9.0.2"]},"vips":[{"target":"broker","protocol":"tcp","port":9092,"hostPort":31000}]}}',
];

it("reads format 1", async () => {
  const sha256 = createHash("sha256").update(format1.join("")).digest("hex");
  const dns = testCatalog();
  Array.from(dns.catalog.cluster.replace(await parseClusterLines([...format1, JSON.stringify({ sha256 })])));
  dns.apply();
  expect(dns.resolve("_api._broker._tcp.kafka.mesos", "SRV")).toEqual(["broker-i74gz-s1.kafka.mesos:9092"]);
  expect(dns.resolve("broker.kafka.l4lb.thisdcos.directory")).toEqual(["198.18.0.1"]);
});

it.each([[[]], [format1], [['{"format":2}']], [["{"]]])("rejects an incomplete or unknown file (%#)", async (lines) => {
  await expect(parseClusterLines(lines)).rejects.toThrow(/incomplete|unknown|JSON/);
});
