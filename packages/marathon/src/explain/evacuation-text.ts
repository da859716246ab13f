import type { EvacuatedApp } from "@mesolite/api";

const texts: Readonly<Record<EvacuatedApp["status"], string>> = {
  moving: "waiting for a replacement to start and pass its checks",
  waitsForCapacity:
    "no other agent has room for a replacement and satisfies its constraints, and stopping first would violate minimumHealthCapacity. Check whether another agent is still drained",
  waitsForHealth: "waiting for instances on other agents to become healthy, as minimumHealthCapacity requires",
  waitsForDeployment: "waiting for its deployment to finish; a paused deployment must be promoted or rolled back",
  waitsForJob: "waiting for the job run to finish",
  waitsForOthers: "stops after the other instances on the agent",
  stopping: "stopping",
  kept: "runs until the master drains the agent",
};

/** Describes what the evacuation of an app's instances is waiting for. */
export function evacuationText({ method, status }: Pick<EvacuatedApp, "method" | "status">): string {
  if (method === "persistentVolume" && status === "moving") return "waiting for its volumes to move";
  if (method === "noOtherAgent" && status === "kept") return "is stopped, and waits for this machine, which has its data";
  return texts[status];
}
