import { constants } from "node:fs";
import { mkdir, open, symlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

/**
 * Creates the symlink `tasks/<task id>` in the parent's sandbox, where the Mesos web UI and tools look for the files of a task in
 * a group. Best effort. The task's user could have replaced the directory with a symlink, so it is opened with O_NOFOLLOW.
 */
export async function linkTask(sandbox: string, taskId: string): Promise<void> {
  const tasks = join(dirname(dirname(sandbox)), "tasks");
  await mkdir(tasks).catch(() => undefined); // Another task in the group may have created it already.
  try {
    const directory = await open(tasks, constants.O_DIRECTORY | constants.O_NOFOLLOW);
    try {
      await symlink(join("..", "containers", basename(sandbox)), `/proc/self/fd/${directory.fd}/${taskId}`);
    } finally {
      await directory.close();
    }
  } catch {
    // For example, the disk is full, or a repeated launch finds an existing link.
  }
}
