/** Finds the line of a Compose file that a field of an app came from, for the errors of Marathon. */
import { field } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import type { Position } from "./problems.ts";

/** The keys of a service that the other fields come from, in order of precedence. */
const keysOfField: Readonly<Record<string, readonly string[]>> = {
  networks: ["network_mode", "networks"],
  expose: ["ports", "labels"],
  afterStart: ["post_start"],
  constraints: ["deploy"],
  labels: ["labels"],
  cpus: ["deploy", "cpus"],
  gpus: ["gpus", "deploy"],
  mem: ["deploy", "mem_reservation", "mem_limit"],
};

export interface ServiceSource {
  readonly node: Node;
  /** The position of each of the app's Docker parameters. */
  readonly parameters: readonly Position[];
  /** The position of each of the app's volumes. */
  readonly volumes: readonly Position[];
}

/** @param path such as `/container/volumes(1)/hostPath`. The position of an unknown path is that of the service. */
export function positionOfField({ node, parameters, volumes }: ServiceSource, path: string): Position {
  const [, names = "", index] = /^\/([\w/]*)(?:\((\d+)\))?/.exec(path) ?? [];
  const keys = names.split("/");
  const [first = ""] = keys;
  const overridden = (first === "container" || first === "labels" ? keys : [first]).reduce(
    (parent, key) => (parent?.kind === "map" ? field(parent, key) : undefined),
    field(node, "x-mesolite"),
  );
  if (overridden) return overridden;
  if (names === "container/docker/parameters") return parameters[Number(index)] ?? node;
  if (names === "container/volumes") return volumes[Number(index)] ?? node;
  const candidates = names === "container/docker/privileged" ? ["privileged"] : (keysOfField[first] ?? []);
  return candidates.flatMap((key) => field(node, key) ?? [])[0] ?? node;
}
