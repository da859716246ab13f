/** The principal of a framework that a task has registered, such as the driver of a Spark job in a run. */
export interface RunPrincipal {
  /** The role of the task, to which its frameworks are limited. */
  readonly role: string;
  /** The principal of the task's own framework, or "" if that has none. */
  readonly parent: string;
  readonly taskId: string;
}

/** The parts are escaped, because HTTP basic authentication allows no colon in a name. */
export function runPrincipalText({ role, parent, taskId }: RunPrincipal): string {
  return ["run", role, parent, taskId].map((part) => part.replace(/[%/:]/g, encodeURIComponent)).join("/");
}

export function parseRunPrincipal(principal: string | undefined): RunPrincipal | undefined {
  if (!principal?.startsWith("run/")) return undefined;
  const [, role, parent = "", taskId, ...rest] = principal
    .split("/")
    .map((part) => part.replace(/%(25|2F|3A)/g, decodeURIComponent));
  return role && taskId && rest.length === 0 ? { role, parent, taskId } : undefined;
}
