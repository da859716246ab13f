import { readdirSync } from "node:fs";

/** Whether an agent of the stopped cluster in `dir` has containers that may still be running. */
export async function hasTasks(dir: string): Promise<boolean> {
  const { hasLeftoverContainers } = await import("@mesolite/containers");
  try {
    return readdirSync(dir).some((name) => /^agent-\d+$/.test(name) && hasLeftoverContainers(`${dir}/run`, `${dir}/${name}`));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ENOENT";
  }
}
