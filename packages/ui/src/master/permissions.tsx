import type { ClusterLine } from "@mesolite/master";
import type { ComponentProps, ReactNode } from "react";
import { Button } from "../shared/button.tsx";
import { useCluster } from "./cluster/use-cluster.ts";
import { messages } from "./messages.ts";

export type Permission = NonNullable<ClusterLine["about"]>["lacks"][number];

/** Returns a message that names a required permission that the user lacks, or undefined if the user has all of them. */
export function useMissingPermission(needed: readonly Permission[]): string | undefined {
  const lacks = useCluster().cluster.about?.lacks ?? [];
  const missing = needed.find((permission) => lacks.includes(permission));
  return missing && messages.needsPermission(missing);
}

interface Props extends ComponentProps<typeof Button> {
  readonly needs: readonly Permission[];
}

/** A button that is disabled, with a tooltip naming the missing permission, if the user may not perform the action. */
export function PermissionButton({ needs, ...rest }: Props): ReactNode {
  const reason = useMissingPermission(needs);
  return reason === undefined ? <Button {...rest} /> : <Button {...rest} disabled title={reason} />;
}
