import { randomUUID } from "node:crypto";
import { readlinkSync, symlinkSync } from "node:fs";
import { rename, rm, symlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { makeEntry } from "./make-entry.ts";

/** Matches the Mesos directory layout below a work directory. */
const layout = /^(.*\/slaves)\/([^/]+)\/frameworks\/[^/]+\/executors\/[^/]+\/runs\/[^/]+$/;

/**
 * Updates the `slaves/latest` and `runs/latest` symlinks, which operators and scripts use. A failure here never fails the task.
 */
export async function linkLatest(sandbox: string): Promise<void> {
  const [, slaves, agentId] = layout.exec(sandbox) ?? [];
  if (slaves === undefined || agentId === undefined) return;
  await point(join(slaves, "latest"), agentId);
  await point(join(dirname(sandbox), "latest"), basename(sandbox));
}

async function point(link: string, target: string): Promise<void> {
  const old = targetOf(link);
  if (old === target) return;
  const made = old === undefined ? link : `${link}.${randomUUID()}`;
  try {
    await makeEntry(
      () => symlinkSync(target, made),
      () => symlink(target, made),
    );
    if (made !== link) await rename(made, link); // Replace the old link atomically, so that `latest` always exists.
  } catch {
    if (made !== link) await rm(made, { force: true });
  }
}

/** Synchronous, because this runs for every launch and the async version costs ten times as much. */
function targetOf(link: string): string | undefined {
  try {
    return readlinkSync(link);
  } catch {
    return undefined;
  }
}
