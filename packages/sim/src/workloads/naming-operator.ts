import { labelsWith, type Random } from "@mesolite/base";
import { allVolumes, type MarathonState } from "@mesolite/marathon";
import { namingGroup } from "../invariants/following-data.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

/** A volume gets its name only once, so there are several projects. */
const projects = 5;

/** Deploys a project with a per-instance volume, gives that volume a name, or undoes a release in one of several ways. */
export function actOnNaming(random: Random, state: MarathonState | undefined, operator: MarathonOperator, atMs: number): void {
  if (!state) return;
  const id = `/${namingGroup}/p${random.int(projects)}`;
  const appId = `${id}/db`;
  const app = (volume: object): object => ({
    id: appId,
    cmd: `db ${atMs}`,
    labels: labelsWith({ composeService: "db" }),
    cpus: 0.1,
    mem: 16,
    maxLaunchDelaySeconds: 60,
    container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", ...volume }] },
  });
  const query = { enforce: ["true"], accept: ["downtime"], force: [String(random.chance(0.5))] };
  const release = (volume: object, copies: readonly object[] = []): void =>
    operator.write("reapply", "*", {
      method: "POST",
      path: "/v2/releases",
      query,
      body: { definitions: [{ id, apps: [app(volume)] }], copies },
    });
  const current = state.root.apps.get(appId);
  if (!current) return release({ persistent: { size: 10 } });
  // Marathon must refuse this mistake, which would start the service on an empty volume.
  if (random.chance(0.2)) return release({ named: { name: "typo" } });
  const named = { named: { name: "rows" } };
  if (current.container?.volumes[0]?.persistent) {
    const original = [...allVolumes(state)].find((one) => one.appId === appId);
    return original && release(named, [{ from: original.id, to: `${id}/rows` }]);
  }
  if (random.chance(0.7)) return;
  if (random.chance(0.3)) return release(named);
  const path = random.pick([`/v2/releases${id}/rollback`, `/v2/apps${appId}/rollback`]);
  operator.write("rollBack", "*", { method: "POST", path });
}
