import type { Plan } from "@mesolite/api";
import { useIsMutating, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { type Change, planOf } from "./change.ts";

/**
 * The plan of a change, kept up to date until the change is sent. Its own events come before its answer: planned again then, a new app
 * would be refused as one that exists.
 * @param change undefined while what was typed makes none
 */
export function usePlan(change: Change | undefined): UseQueryResult<Plan> {
  const isBeingMade = useIsMutating() > 0;
  return useQuery({
    ...planOf(change ?? { method: "PUT", path: "" }),
    enabled: change !== undefined && !isBeingMade,
    placeholderData: (before) => before, // Nothing jumps while a number is typed.
  });
}
