import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The projects with this prefix move to the cluster network with `isolateLater`. */
export const movingPrefix = "/team/moving";

/**
 * Checks that a service loses its host port only when no reachable instance of its project is left on Docker's bridge, and that it
 * has lost it when the deployment ends.
 * @returns the number of isolated services
 */
export function checkTwoStepMoves({ root, deployments, instances, versions }: MarathonState): number {
  const moved = [...root.apps.values()].filter(
    ({ id, networks }) => id.startsWith(movingPrefix) && networks[0]?.mode === "container",
  );
  const open = moved.filter(({ container }) => container?.portMappings?.[0]?.hostPort === 0);
  for (const app of moved) {
    const { id } = app;
    if (open.includes(app) && !deployments.hasApp(id)) throw new Violation("networks", `nothing is going to isolate ${id}`);
    const bridged = instances
      .ofApp(id)
      .find(
        ({ goal, condition, configVersion }) =>
          goal === "Running" &&
          condition === "Running" &&
          versions.get(id)?.get(configVersion)?.networks[0]?.mode === "container/bridge",
      );
    if (bridged && !open.includes(app))
      throw new Violation("networks", `${id} is isolated, but ${bridged.id} is still on the bridge`);
  }
  return moved.length - open.length;
}
