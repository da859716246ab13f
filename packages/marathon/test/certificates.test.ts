/** The core's part in certificates. The server's part is tested in marathon-server and in tests/cluster. */
import { expect, it } from "vitest";
import { restoredStore } from "../src/backup/restored-store.ts";
import { agents, FakeCluster } from "./fake-cluster.ts";
import { teams } from "./teams.ts";

const host = "a.example.com";
const certificate = (expiresAtMs: number) => ({ directory: "d", pem: { sealed: "x", keyId: "k" }, renewAtMs: 0, expiresAtMs });
const store = (c: FakeCluster, record: { host: string }): void =>
  c.dispatch({ kind: "acmeRecordChanged", requestId: record.host, change: { kind: "host", host: record.host, record } });

it("a caller sees only the certificates of its apps, and may retry only their orders", () => {
  const { c, ann } = teams();
  const changed = [
    { host, services: ["/eng/web", "/ops/web"], status: "failed" },
    { host: "ops.example.com", services: ["/ops/web"], status: "valid", expiresAt: "2030-01-01T00:00:00.000Z" },
  ];
  c.dispatch({ kind: "certificatesChecked", changed, removed: [] });
  store(c, { host, failure: { directory: "d", message: "m", count: 3, retryAtMs: 5 } });
  expect(ann("GET", "/v2/certificates").json.certificates).toEqual([{ ...changed[0], services: ["/eng/web"] }]);
  expect(ann("DELETE", "/v2/certificates/ops.example.com/delay").status).toBe(404);
  expect(ann("DELETE", `/v2/certificates/${host}/delay`).status).toBe(204);
  expect(c.storedJson(`acme-hosts/${host}`).failure).toMatchObject({ count: 3, retryAtMs: 0 });
  const open = new FakeCluster(agents(1)).start();
  open.dispatch({ kind: "certificatesChecked", changed, removed: [] });
  expect(open.http("GET", "/metrics/prometheus").text).toContain(
    `marathon_certificates_expiry_gauge_seconds{host="${host}",source="acme"} 0\n` +
      'marathon_certificates_expiry_gauge_seconds{host="ops.example.com",source="acme"} 1893456000\n',
  );
});

it("a restore brings back ACME certificates, but keeps newer ones", () => {
  const [backup, current] = [new FakeCluster(agents(1)).start(), new FakeCluster(agents(1)).start()];
  for (const name of ["lost", "renewed"]) store(backup, { host: name, certificate: certificate(1) });
  for (const name of ["renewed", "new"]) store(current, { host: name, certificate: certificate(2) });
  store(current, { host: "lost" });
  const restored = restoredStore(current.store, backup.store, 0);
  const expiry = (name: string): number =>
    JSON.parse(Buffer.from(restored.get(`acme-hosts/${name}`)).toString()).certificate.expiresAtMs;
  expect(["lost", "renewed", "new"].map(expiry)).toEqual([1, 2, 2]);
});
