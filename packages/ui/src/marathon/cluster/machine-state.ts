import type { ClusterStatus, ClusterWarning } from "@mesolite/api";
import type { Tone } from "../../shared/state-label.tsx";
import { messages } from "./messages.ts";

export type Member = ClusterStatus["machines"][number];

export function machineState(
  { name: own, state, report, health }: Member,
  warnings: readonly ClusterWarning[],
): { readonly tone: Tone; readonly text: string } {
  if (state === "joining") return { tone: "busy", text: messages.joining };
  if (report === undefined) return { tone: "bad", text: messages.notResponding };
  const stopped = report.components.filter(({ isRunning }) => !isRunning).map(({ name }) => name);
  if (stopped.length > 0) return { tone: "bad", text: messages.stopped(stopped.join(", ")) };
  const parts = new Set(warnings.flatMap(({ machine, part }) => (machine === own ? (part ?? []) : [])));
  const partsText = [...parts].map((part) => (part === "disk" ? messages.diskPart : part)).join(", ");
  if (health === "failing") return { tone: "bad", text: messages.machineFailing(partsText) };
  if (report.zookeeper === "down") return { tone: "wait", text: messages.outOfQuorum };
  if (health === "degraded") return { tone: "wait", text: messages.machineDegraded(partsText) };
  return report.isReady && health !== "starting"
    ? { tone: "ok", text: messages.ready }
    : { tone: "busy", text: messages.starting };
}
