/** Matches Marathon's task IDs, such as `shop_web.instance-UUID._app.3`. IDs from old versions have no prefix before the UUID. */
const marathonTaskId = /^(.+)\.(instance-|marathon-|)[0-9a-f]{8}-[0-9a-f-]{27}(?:\.([^.]+))?(?:\.\d+)?$/;

/**
 * Returns the name to show for a task. Marathon names its tasks like DNS records, but users know the app `web.shop` as
 * `/shop/web`. A pod's container is shown as `/shop/clock:writer`, and a job run by the ID of its job. The tasks of other
 * frameworks keep their names.
 */
export function taskName(id: string, name: string): string {
  const [, path, prefix, container] = marathonTaskId.exec(id) ?? [];
  if (path === undefined) return name;
  const segments = path.split("_");
  const appId = `/${segments.join("/")}`;
  if (prefix !== "" && container === name) return `${appId}:${name}`;
  if (name !== segments.toReversed().join(".")) return name;
  // Only the ID of a job run contains capital letters.
  return /[A-Z]/.test(segments.at(-1) ?? "") ? segments.slice(0, -1).join(".") : appId;
}

/** Returns the ID of the app or pod in a result of {@link taskName}, and any other name unchanged. */
export function withoutContainer(name: string): string {
  return name.startsWith("/") ? (name.split(":", 1)[0] ?? name) : name;
}
