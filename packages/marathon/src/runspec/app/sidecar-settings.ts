/** The app field `sidecar`. `deployments/follow-owner.ts` runs such an app. */
import { violation, type Violation } from "../failure.ts";
import { absoluteId, parentId } from "../path-id.ts";
import type { App, RawApp } from "./app.ts";

export function sharedNamespaces({ sidecar }: Pick<App, "sidecar">): readonly string[] {
  return sidecar ? (sidecar.share ?? ["network"]) : [];
}

/** Fills in the fields that follow from `schedule` and `sidecar`. */
export function withImpliedFields(given: RawApp, base: string): RawApp {
  const raw = given.schedule === undefined ? given : { ...given, instances: given.instances ?? 0 };
  const { sidecar, container } = raw;
  if (!sidecar) return raw;
  return {
    ...raw,
    sidecar: { ...sidecar, of: absoluteId(sidecar.of, parentId(absoluteId(raw.id ?? "/", base))) },
    // Responses have the owner's count, which clients send back.
    instances: Math.min(raw.instances ?? 1, 1),
    ...(sharedNamespaces(raw).includes("network") && {
      networks: raw.networks ?? [{ mode: "container/bridge" }],
      container: container && { ...container, portMappings: container.portMappings ?? [] },
    }),
  };
}

export function validateSidecar(app: App): Violation[] {
  const { sidecar, container, networks } = app;
  if (!sidecar) return [];
  const ofCount = "cannot be combined with sidecar, which runs one instance beside each instance of its owner";
  const ofNetwork = `cannot be set for a sidecar that shares the network; set it in ${sidecar.of}`;
  const sharesNetwork = sharedNamespaces(app).includes("network");
  const rules: readonly (readonly [unknown, string, string])[] = [
    [sidecar.of === app.id || parentId(sidecar.of) !== parentId(app.id), "/sidecar/of", "must be another app of the same group"],
    [!isPlainContainer(app), "/sidecar", "requires a container of the type DOCKER, without a custom executor"],
    [app.onEveryAgent, "/onEveryAgent", ofCount],
    [app.autoscale, "/autoscale", ofCount],
    [app.instanceNumbers, "/instanceNumbers", ofCount],
    [app.spread?.length, "/spread", ofCount],
    [app.upgradeStrategy.canary, "/upgradeStrategy/canary", ofCount],
    [sharesNetwork && networks.some(({ mode }) => mode !== "container/bridge"), "/networks", ofNetwork],
    [sharesNetwork && container?.portMappings?.length, "/container/portMappings", ofNetwork],
  ];
  return rules.flatMap(([isBroken, path, message]) => (isBroken ? violation(path, message) : []));
}

/** Returns why an app cannot be the owner of a sidecar. */
export function ownerProblem(sidecar: App, owner: App | undefined): string | undefined {
  if (!owner) return "must exist as long as the sidecar does";
  if (owner.pod || !isPlainContainer(owner)) return "must be an app with a container of the type DOCKER";
  if (owner.sidecar) return "must not be a sidecar itself";
  if (owner.schedule !== undefined || owner.lifecycle === "once") return "must not be scheduled or run only once";
  const isOnHost = owner.networks.some(({ mode }) => mode === "host");
  return isOnHost && sharedNamespaces(sidecar).includes("network") ? "must have a network of its own to share" : undefined;
}

function isPlainContainer({ container, executor }: App): boolean {
  return container?.type === "DOCKER" && ["", "//cmd"].includes(executor);
}
