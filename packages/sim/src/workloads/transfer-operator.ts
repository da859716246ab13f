import type { Random } from "@mesolite/base";
import { allVolumes } from "@mesolite/marathon";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

const own = (containerPath: string): object => ({ containerPath, persistent: { size: 8 } });
const shared = { containerPath: "media", mode: "RW", named: { name: "media", size: 8 } };
const volumesByApp = { "/shop/db": [own("data"), own("log")], "/shop/web": [shared], "/shop/index": [own("data"), shared] };

/** Sends one random request: it changes an app with volumes, or starts or cancels a volume operation. */
export function actOnVolumes(random: Random, leader: MarathonNode | undefined, operator: MarathonOperator): void {
  const state = leader?.marathon?.state;
  if (!leader || !state) return;
  const [id, volumes] = random.pick(Object.entries(volumesByApp));
  const [all, active] = [[...allVolumes(state)], [...state.volumeOperations.active.keys()]];
  const old = all.filter(({ retainedBecause }) => retainedBecause === "moved");
  const used = all.filter(({ state: status }) => status === "in-use");
  const start = (body: object): void => leader.request({ method: "POST", path: "/v2/volume-operations", body });
  if (!state.root.apps.has(id) || random.chance(0.1)) {
    const size = { cpus: 0.1, mem: 32, instances: random.chance(0.15) ? 0 : 1 + random.int(2) };
    const cmd = random.pick(["run", "drain 2000"]);
    const body = { id, cmd, ...size, maxLaunchDelaySeconds: 30, container: { type: "MESOS", volumes } };
    operator.write("update", id, { method: "PUT", path: `/v2/apps${id}`, query: { force: ["true"] }, body });
  } else if (active.length > 0 && random.chance(0.08))
    leader.request({ method: "DELETE", path: `/v2/volume-operations/${random.pick(active)}` });
  else if (used.length === 0 || random.chance(0.7)) start({ kind: "move", target: id });
  else if (old.length > 0 && random.chance(0.4))
    start({ kind: "restore", target: random.pick(used).id, from: random.pick(old).id });
  else start({ kind: random.pick(["import", "export"]), target: random.pick(used).id });
}
