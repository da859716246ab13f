/** Parses the names that Mesos gives to Docker containers. */

const uuid = "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}";
/**
 * Matches `mesos-<container id>` (dockerContainerName) and, for Mesos 0.23 to 1.3, `mesos-<agent id>.<container id>`. The suffix
 * `.executor` marks an executor that runs in its own container.
 */
const pattern = new RegExp(`^/?mesos-(?:.+\\.)?(${uuid})(\\.executor)?$`, "i");

/** Extracts the container id from a name given by any Mesos version. Returns undefined for other containers. */
export function parseContainerName(name: string): { readonly containerId: string; readonly isExecutor: boolean } | undefined {
  const match = pattern.exec(name);
  return match?.[1] === undefined ? undefined : { containerId: match[1], isExecutor: match[2] !== undefined };
}
