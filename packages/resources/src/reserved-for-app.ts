import type { Resource } from "@mesolite/wire";

/** Whether a resource is reserved for an app of a Marathon other than this framework. */
export function isReservedForApp({ reservations }: Resource, frameworkId: string): boolean {
  return (
    reservations?.some(({ labels }) =>
      labels?.labels?.some(({ key, value }) => key === "marathon_framework_id" && value !== frameworkId),
    ) === true
  );
}
