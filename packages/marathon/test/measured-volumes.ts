import { scalarTotal } from "@mesolite/resources";
import { volumeOf } from "../src/model/reservation.ts";
import type { VolumeReport } from "../src/model/volume-report.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

export type Sizes = Readonly<Record<string, number | undefined>>;

/** The app /pg with one persistent volume for each entry. */
export function database(sizes: Sizes, more: Record<string, unknown> = {}): Record<string, unknown> {
  const volumes = Object.entries(sizes).map(([containerPath, size]) => ({ containerPath, persistent: { size } }));
  return sleepApp("/pg", 1, { container: { type: "MESOS", volumes }, ...more });
}

/** Starts `database` with 10 MiB of data in each volume. */
export function runningDatabase(sizes: Sizes, more: Record<string, unknown> = {}, agents = 1): FakeCluster {
  const c = cluster(agents);
  c.http("POST", "/v2/apps", database(sizes, more));
  c.advance(30_000);
  measure(c);
  return c;
}

/** Lets each reachable agent report its volumes. */
export function measure(c: FakeCluster, facts: (containerPath: string) => Partial<VolumeReport> = () => ({})): void {
  for (const { id: agentId } of c.agents.filter(({ id }) => !c.away.has(id))) {
    const reserved = c.reservations.of(agentId);
    const freeMiB = 10_000 - (scalarTotal(reserved, "disk") ?? 0);
    const volumes = reserved
      .flatMap((resource) => volumeOf(resource) ?? [])
      .map(({ uuid, containerPath, sizeMiB = 0 }) => ({ uuid, sizeMiB, freeMiB, usedMiB: 10, ...facts(containerPath) }));
    c.dispatch({ kind: "volumesMeasured", agentId, volumes });
  }
}

export function listed(c: FakeCluster): Json[] {
  return c.http("GET", "/v2/volumes").json.volumes;
}

export function causeOf(c: FakeCluster, kind: string, id = "/pg"): Json {
  return c.http("GET", `/v2/apps/${id}/explain`).json.causes.find((cause: Json) => cause.kind === kind);
}
