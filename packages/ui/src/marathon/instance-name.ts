const pattern = /\.(?:instance|marathon)-([0-9a-f]{8})-[0-9a-f-]+(?:\.([^.]+)(?:\.(\d+))?)?$/;

/**
 * What people call an instance, as `mesolite ps` prints it and `mesolite logs` takes it: of `shop_web.instance-5f1c0a1c-…._app.3` it is
 * `5f1c0a1c.3`, the third task of one instance, and of a pod's container `5f1c0a1c.web.3`.
 */
export function instanceName(taskId: string): string {
  const [, start, container, attempt = 1] = pattern.exec(taskId) ?? [];
  if (start === undefined) return taskId;
  if (container === undefined) return start;
  return container === "_app" ? `${start}.${attempt}` : `${start}.${container}.${attempt}`;
}

/** The executor in whose sandbox the files of a task are, and where there: those of a pod's containers share one. */
export function executorOf(taskId: string): { readonly id: string; readonly folder: string } {
  const [, pod, prefix, uuid, container, attempt] =
    /^(.+)\.(instance-|marathon-)([^.]+)\.([^.]+)(?:\.(\d+))?$/.exec(taskId) ?? [];
  if (container === undefined || container === "_app") return { id: taskId, folder: "" };
  // A task without an attempt was launched by Marathon 1.7 or older, whose executor ids start with the prefix.
  const id = attempt === undefined ? `${prefix}${pod}.${uuid}` : `${pod}.${prefix}${uuid}.${attempt}`;
  return { id, folder: `/tasks/${taskId}` };
}
