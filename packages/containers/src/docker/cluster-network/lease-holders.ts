/** Finds the engine's containers that were created with a lease. */
import type { FindHolders } from "../../cluster-network/held-leases.ts";
import { type Engine, EngineError } from "../engine.ts";

/** The Docker label of a container that was created with a lease. Its value is the container ID. */
export const leaseLabel = "mesolite.lease";

interface ListedContainer {
  readonly Id: string;
  readonly State: string;
  readonly Labels: Readonly<Record<string, string>>;
  readonly NetworkSettings?: { readonly Networks?: object | null };
}

export function holdersIn(engine: Engine): FindHolders {
  return async (containerId) => {
    const label = containerId === undefined ? leaseLabel : `${leaseLabel}=${containerId}`;
    const query = { all: "1", filters: JSON.stringify({ label: [label] }) };
    const listed = await engine.call<readonly ListedContainer[]>({ method: "GET", path: "/containers/json", query });
    return new Map(
      listed.map((container) => [
        container.Labels[leaseLabel],
        {
          isRunning: ["running", "paused", "restarting"].includes(container.State),
          disconnect: () => disconnect(engine, container),
        },
      ]),
    );
  };
}

/** The engine keeps an exited container for inspection, and `docker start` would give it the same address again. */
async function disconnect(engine: Engine, { Id, NetworkSettings }: ListedContainer): Promise<void> {
  for (const name of Object.keys(NetworkSettings?.Networks ?? {})) {
    const path = `/networks/${encodeURIComponent(name)}/disconnect`;
    await engine.call({ method: "POST", path, body: { Container: Id, Force: true } }).catch((error: unknown) => {
      // The engine refuses if the container is being removed. In any case, the bridge stops accepting its MAC address.
      if (!(error instanceof EngineError) || error.status === undefined) throw error;
    });
  }
}
