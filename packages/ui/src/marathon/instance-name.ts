const pattern = /\.(?:instance|marathon)-([0-9a-f]{8})-[0-9a-f-]+(?:\.([^.]+)(?:\.(\d+))?)?$/;

/**
 * The short name of an instance, as printed by `mesolite ps` and accepted by `mesolite logs`. For example,
 * `shop_web.instance-5f1c0a1c-…._app.3` becomes `5f1c0a1c.3`, the third task of that instance. For a pod's container the name is
 * `5f1c0a1c.web.3`.
 */
export function instanceName(taskId: string): string {
  const [, start, container, attempt = 1] = pattern.exec(taskId) ?? [];
  if (start === undefined) return taskId;
  if (container === undefined) return start;
  return container === "_app" ? `${start}.${attempt}` : `${start}.${container}.${attempt}`;
}

/**
 * Returns the executor whose sandbox holds a task's files, and the task's directory in that sandbox. The containers of a pod
 * share one executor.
 */
export function executorOf(taskId: string): { readonly id: string; readonly directory: string } {
  const [, pod, prefix, uuid, container, attempt] =
    /^(.+)\.(instance-|marathon-)([^.]+)\.([^.]+)(?:\.(\d+))?$/.exec(taskId) ?? [];
  if (container === undefined || container === "_app") return { id: taskId, directory: "" };
  // If the task ID has no attempt number, Marathon 1.7 or older launched the task. In those versions, the executor ID starts with
  // `instance-` or `marathon-`.
  const id = attempt === undefined ? `${prefix}${pod}.${uuid}` : `${pod}.${prefix}${uuid}.${attempt}`;
  return { id, directory: `/tasks/${taskId}` };
}
