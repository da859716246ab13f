import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import type { Cluster } from "./cluster.ts";

export interface Volume {
  readonly id: string;
  readonly persistenceId: string;
  readonly agentId: string;
  readonly state: string;
}

/** An app with one instance and one persistent volume. */
export function residentApp(id: string): object {
  const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] };
  return { id, cmd: "exec sleep 1000", cpus: 0.1, mem: 32, container };
}

export async function volumesOf({ marathonUrl }: Cluster, appId: string): Promise<readonly Volume[]> {
  return (await json<{ volumes: Volume[] }>(`${marathonUrl}/v2/volumes?app=${appId}`)).volumes;
}

/** Waits until an app has a volume in this state. */
export function volumeIn(cluster: Cluster, appId: string, state: string): Promise<Volume> {
  return eventually(`${appId} has a volume that is ${state}`, async () =>
    (await volumesOf(cluster, appId)).find((volume) => volume.state === state),
  );
}
