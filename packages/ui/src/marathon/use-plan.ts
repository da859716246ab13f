import type { Plan } from "@mesolite/api";
import { useIsMutating, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { type Change, planOf } from "./change.ts";

/**
 * Fetches the plan of a change and keeps it up to date until the change is sent. Refetching must stop at that point. Marathon's
 * events about the change arrive before the response to the request, and they would trigger a new dry run, which would report
 * that the new app already exists.
 * @param change undefined if the user's input does not change anything
 * @param isApplied whether the change has succeeded
 */
export function usePlan(change: Change | undefined, isApplied = false): UseQueryResult<Plan> {
  const isApplying = useIsMutating() > 0;
  return useQuery({
    ...planOf(change ?? { method: "PUT", path: "" }),
    enabled: change !== undefined && !isApplying && !isApplied,
    placeholderData: (before) => before, // Keeps the layout from jumping while the user types a number.
  });
}
