import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { defaultPorts } from "@mesolite/membership";
import { makeCa, makeCertificate } from "@mesolite/net/make-certificates";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { layoutOf } from "../machine/layout.ts";
import { ManagedZooKeeper, maxStateAgeMs } from "./managed-zookeeper.ts";

test("the last transaction is requested only after a sign of a new one, or without a recent response", async () => {
  const ip = "127.0.0.1";
  const validity = { from: new Date(Date.now() - 60_000), until: new Date(Date.now() + 86_400_000), keyType: "ec" } as const;
  const ca = makeCa({ name: "cluster", ...validity });
  const { certificate, key } = makeCertificate(ca, { name: "server", hosts: [ip], ...validity });
  let requests = 0;
  const server = createServer({ cert: certificate, key }, (socket) =>
    socket.resume().end(`Mode: leader\nZxid: 0x${++requests}\n`),
  );
  await once(server.listen(0, ip), "listening");
  const layout = layoutOf(mkdtempSync(join(tmpdir(), "progress-")));
  vi.useFakeTimers({ toFake: ["Date", "performance"], now: Date.now() + 600_000 });
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
    rmSync(layout.dir, { recursive: true });
  });
  const database = join(layout.workDir("zookeeper"), "data/version-2");
  mkdirSync(database, { recursive: true });
  appendFileSync(join(database, "log.1"), "first");
  const ports = { ...defaultPorts, zookeeper: (server.address() as AddressInfo).port };
  const config = { name: "m1", ip, ports, zookeeperId: 1, flags: {} };
  const zookeeper = new ManagedZooKeeper({ layout, config, keys: { ca, quorumCa: ca, rootKey: "a2V5" }, log: silentLog });
  const recordedAfter = async (ms: number): Promise<bigint | undefined> => {
    vi.advanceTimersByTime(ms);
    await zookeeper.recordProgress();
    return zookeeper.data.lastCommitted();
  };
  expect([await recordedAfter(0), await recordedAfter(1_000)]).toEqual([1n, 1n]);
  appendFileSync(join(database, "log.1"), "second");
  expect(await recordedAfter(1_000)).toBe(2n);
  zookeeper.observe({ mode: "leader", zxid: 3n });
  expect(await recordedAfter(1_000)).toBe(3n);
  expect(await recordedAfter(maxStateAgeMs)).toBe(4n);
});
