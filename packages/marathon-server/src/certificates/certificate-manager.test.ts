import { certificateId } from "@mesolite/marathon";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test } from "vitest";
import { agents, FakeCluster } from "../../../marathon/test/fake-cluster.ts";
import { CertificateManager, maxStatusesPerReport } from "./certificate-manager.ts";

test("reports the statuses of many hosts, and their removal, in parts", async () => {
  const cluster = new FakeCluster(agents(1)).start();
  cluster.http("POST", "/v2/apps", { id: "/web", cmd: "x", instances: 0 });
  const app = cluster.storedJson("apps/web");
  const count = maxStatusesPerReport + 1;
  const stateOf = (prefix: string) => {
    const apps = Array.from({ length: count }, (_, i) => ({
      ...app,
      id: `/${prefix}${i}`,
      expose: { host: `${prefix}${i}.test`, tls: "acme" },
    }));
    const root = { apps: new Map(apps.map((one) => [one.id, one])), tally: { claims: new Map() } };
    return { root, secrets: new Map(), certificates: { revision: 0, acmeHosts: new Map() } };
  };
  let state = stateOf("old");
  const ids = new Set<string>();
  const sizes: number[] = [];
  const manager = new CertificateManager({
    state: () => state,
    box: undefined,
    acme: undefined,
    store: async () => {},
    report(changed, removed) {
      sizes.push(changed.length + removed.length);
      for (const id of removed) ids.delete(id);
      for (const status of changed) ids.add(certificateId(status));
    },
    log: silentLog,
  });
  onTestFinished(() => manager.stop());
  manager.start();
  await expect.poll(() => ids.size).toBe(count);
  state = stateOf("new");
  manager.wake();
  await manager.pendingCheck();
  expect(manager.pendingCheck()).toBeUndefined();
  expect(sizes).toEqual([maxStatusesPerReport, 1, maxStatusesPerReport, maxStatusesPerReport, 2]);
  expect([...ids]).toEqual(Array.from({ length: count }, (_, i) => `new${i}.test`));
});
