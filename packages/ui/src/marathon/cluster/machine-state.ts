import type { ClusterStatus } from "@mesolite/api";
import type { Tone } from "../../shared/state-label.tsx";
import { messages } from "./messages.ts";

export type Member = ClusterStatus["machines"][number];

export function machineState({ state, report }: Member): { readonly tone: Tone; readonly text: string } {
  if (state === "joining") return { tone: "busy", text: messages.joining };
  if (report === undefined) return { tone: "bad", text: messages.notResponding };
  const stopped = report.components.filter(({ isRunning }) => !isRunning).map(({ name }) => name);
  if (stopped.length > 0) return { tone: "bad", text: messages.stopped(stopped.join(", ")) };
  if (report.zookeeper === "down") return { tone: "wait", text: messages.outOfQuorum };
  return report.isReady ? { tone: "ok", text: messages.ready } : { tone: "busy", text: messages.starting };
}
