import type { Plan } from "@mesolite/api";
import { useIsMutating, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { type Change, planOf } from "./change.ts";

/**
 * Fetches the plan of a change and keeps it up to date until the change is sent. The change's events arrive before its response,
 * and a refetch at that point would reject a new app because it already exists.
 * @param change undefined while the input does not amount to a change
 */
export function usePlan(change: Change | undefined): UseQueryResult<Plan> {
  const isApplying = useIsMutating() > 0;
  return useQuery({
    ...planOf(change ?? { method: "PUT", path: "" }),
    enabled: change !== undefined && !isApplying,
    placeholderData: (before) => before, // Keeps the layout from jumping while the user types a number.
  });
}
