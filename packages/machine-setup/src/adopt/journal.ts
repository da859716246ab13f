/** The record of a machine's adoption. It has the facts that cannot be observed once the old daemons have stopped. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { err, ok } from "@mesolite/base";
import { StartError } from "@mesolite/runtime";
import { type Flags, type Layout, readJsonFile, writeJson } from "@mesolite/member-server/parts";
import type { MachineSurvey } from "./machine/index.ts";
import type { ClusterPlan } from "./plan.ts";
import { type Progress, startRefusal } from "./steps.ts";

export interface Journal extends Progress {
  readonly format: 1;
  /** The same on all machines of one adoption, and in the fence. */
  readonly id: string;
  readonly survey: MachineSurvey;
  readonly plan: ClusterPlan;
  /** The flags that the adoption has chosen. The old flags and the operator's override them. */
  readonly flags: Flags;
  /** The flags after `--`. */
  readonly givenFlags?: Flags | undefined;
}

/** The file is outside `private`, which `leave` moves in the middle of an undo. Only its owner can read it. */
export function journalPath({ dir }: Layout): string {
  return join(dir, "adoption.json");
}

export function readJournal(layout: Layout): Promise<Journal | undefined> {
  return readJsonFile(journalPath(layout), (value) => {
    const journal = value as Partial<Journal> | null;
    return journal?.format === 1 && journal.survey && journal.plan ? ok(journal as Journal) : err("the format is unknown");
  });
}

export function writeJournal(layout: Layout, journal: Journal): Promise<void> {
  return writeJson(journalPath(layout), journal);
}

export function removeJournal(layout: Layout): Promise<void> {
  return rm(journalPath(layout), { force: true });
}

/** Call this before a machine is set up or started without `--adopt`. @throws StartError */
export async function requireNoPendingAdoption(layout: Layout): Promise<void> {
  if (!existsSync(journalPath(layout))) return;
  const refusal = startRefusal(await readJournal(layout));
  if (refusal !== undefined) throw new StartError(refusal);
  // The machine has left the adopted cluster, and an undo must not take it out of its next one.
  if (!existsSync(layout.machine)) await removeJournal(layout);
}
