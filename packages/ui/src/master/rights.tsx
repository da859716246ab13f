import type { ClusterLine } from "@mesolite/master";
import type { ComponentProps, ReactNode } from "react";
import { Button } from "../shared/button.tsx";
import { useCluster } from "./cluster/use-cluster.ts";
import { messages } from "./messages.ts";

export type Right = NonNullable<ClusterLine["about"]>["lacks"][number];

/** Which of these rights whoever looks does not have, as a sentence; undefined when he has them all. */
export function useLack(needed: readonly Right[]): string | undefined {
  const lacks = useCluster().cluster.about?.lacks ?? [];
  const missing = needed.find((right) => lacks.includes(right));
  return missing && messages.takesRight(missing);
}

interface Props extends ComponentProps<typeof Button> {
  readonly needs: readonly Right[];
}

/** A button for those who may do it; others read which right it takes. */
export function RightButton({ needs, ...rest }: Props): ReactNode {
  const lack = useLack(needs);
  return lack === undefined ? <Button {...rest} /> : <Button {...rest} disabled title={lack} />;
}
