/** The order in which an adoption changes a machine. Every step can be repeated, so a resumed run starts with the first one. */

export const adoptionSteps = {
  // Enrolling comes first, because it is the step that can be refused, and it starts no daemon.
  init: ["record", "enroll", "fence", "stopDaemons", "copyStores", "takeOver", "finish"],
  join: ["record", "enroll", "stopDaemons", "takeOver", "finish"],
} as const;
export type AdoptionStep = (typeof adoptionSteps.init)[number];

export const undoSteps = ["recordUndo", "leave", "unfence", "restartDaemons", "forget"] as const;
export type UndoStep = (typeof undoSteps)[number];

export interface Progress {
  readonly command: keyof typeof adoptionSteps;
  readonly phase: "adopting" | "finished" | "undoing";
}

/** Returns the reason why the managed daemons must not start. */
export function startRefusal(progress: Progress | undefined): string | undefined {
  if (!progress || progress.phase === "finished") return undefined;
  const undo = `\`mesolite ${progress.command} --adopt --undo\``;
  if (progress.phase === "undoing") return `Undoing the adoption of this machine was interrupted. Run ${undo} again`;
  const resume = `\`mesolite ${progress.command === "join" ? "join TOKEN" : "init"} --adopt\``;
  return `The adoption of this machine is unfinished. Run ${resume} again, or go back with ${undo}`;
}

/**
 * Returns the reason why the old daemons must not return.
 * @param others the names of the other machines in the new cluster
 */
export function undoRefusal({ command, phase }: Progress, hadAgent: boolean, others: readonly string[]): string | undefined {
  if (phase !== "finished") return undefined;
  if (hadAgent) return "The adoption cannot be undone, because this machine's agent has moved to the new cluster with its tasks";
  if (command === "join" || others.length === 0) return undefined;
  return `Other machines have joined: ${others.join(", ")}. First run \`mesolite join --adopt --undo\` on each. That is possible only on a machine that had no agent`;
}
