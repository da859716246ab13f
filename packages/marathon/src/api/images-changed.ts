import type { MarathonEvent } from "../messages.ts";
import { wantRevive } from "../state/revive-state.ts";
import type { Turn } from "../turn.ts";

export function onImagesChanged(turn: Turn, { platforms, restoring }: Extract<MarathonEvent, { kind: "imagesChanged" }>): void {
  const { state } = turn;
  const wasRestoring = state.config.restoringContent !== undefined;
  state.config = { ...state.config, imagePlatforms: platforms, restoringContent: restoring };
  state.agents.revision++;
  if (!wasRestoring && !restoring) return;
  for (const { id, role } of [...state.root.apps.values(), ...Array.from(state.jobs.runs.all(), ({ spec }) => spec)]) {
    wantRevive(turn, role);
    turn.touchedApps.add(id);
  }
}
