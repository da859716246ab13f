import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import type { Change } from "./change.ts";
import { type Check, checkDefinition } from "./check-definition.ts";

/** The delay before validating, which matches a typical pause in typing after a word. */
const debounceMs = 400;

/** Validates a definition with Marathon while the user types. */
export function useCheck(change: Change | undefined): Check {
  const [settled] = useDebouncedValue(change === undefined ? "" : JSON.stringify(change), debounceMs);
  const { data } = useQuery({
    queryKey: ["check", settled],
    queryFn: () => checkDefinition(JSON.parse(settled) as Change),
    enabled: settled !== "",
    staleTime: Infinity,
    gcTime: 0,
    placeholderData: (before) => before,
  });
  return (settled === "" ? undefined : data) ?? { details: [], problems: [], warnings: [] };
}
