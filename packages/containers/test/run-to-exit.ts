import { readFileSync } from "node:fs";
import type { ContainerSpec } from "@mesolite/base";
import type { Containerizer } from "../src/containerizer.ts";

/** Launches a container. @throws with the message of a failed launch */
export async function launched(containerizer: Containerizer, spec: ContainerSpec): Promise<ContainerSpec> {
  const outcome = await containerizer.launch(spec, 1);
  if (outcome.kind === "failed") throw new Error(outcome.message);
  return spec;
}

/** Runs a container until it exits, and destroys it. Returns its stdout followed by its stderr. */
export async function runToExit(containerizer: Containerizer, spec: ContainerSpec): Promise<string> {
  const exited = new Promise<void>((resolve) =>
    containerizer.onExit(({ containerId }) => containerId === spec.containerId && resolve()),
  );
  await launched(containerizer, spec);
  await exited;
  await containerizer.destroy(spec.containerId);
  return ["stdout", "stderr"].map((name) => readFileSync(`${spec.sandboxDir}/${name}`, "utf8")).join("");
}

/** Returns `spec` as a container nested in the pod `parent`. */
export function nestedIn(parent: ContainerSpec, spec: ContainerSpec): ContainerSpec {
  return { ...spec, parent: parent.containerId, sandboxDir: `${parent.sandboxDir}/containers/${spec.containerId}` };
}
