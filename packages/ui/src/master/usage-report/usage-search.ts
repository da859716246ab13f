import type { UsageQuery } from "@mesolite/api";
import { useNavigate, useSearch } from "@tanstack/react-router";
import { utcDate } from "./format.ts";

const dayMs = 86_400_000;

/** The page's selection. It is stored in the URL, so that a report can be shared. An empty value selects the default. */
export interface UsageSearch {
  /** A duration such as `30d`, or "dates" for the days from `first` to `last`. */
  readonly period: string;
  readonly first: string;
  readonly last: string;
  readonly by: string;
  readonly role: string;
}

export function useUsageSearch(): UsageSearch & { readonly change: (to: Partial<UsageSearch>) => void } {
  const found: Record<string, unknown> = useSearch({ strict: false });
  const navigate = useNavigate();
  const text = (name: keyof UsageSearch): string => String((found[name] as string | number | undefined) ?? "");
  const search = { period: text("period"), first: text("first"), last: text("last"), by: text("by"), role: text("role") };
  const change = (to: Partial<UsageSearch>): void => {
    const next = Object.fromEntries(Object.entries({ ...search, ...to }).filter(([, value]) => value !== ""));
    void navigate({ to: ".", search: next as never, replace: true });
  };
  return { ...search, change };
}

/** Selects the current month up to today. */
export function currentMonth(nowMs: number): Partial<UsageSearch> {
  const today = utcDate(nowMs);
  return { period: "dates", first: `${today.slice(0, 8)}01`, last: today };
}

export function queryOf({ period, first, last, by, role }: UsageSearch): UsageQuery & { readonly step: "hour" | "day" } {
  const common = { role: role || undefined, groupBy: by === "framework" ? by : "role", limit: 1_000 } as const;
  if (period !== "dates") return { ...common, since: period || "7d", step: period === "" || period === "24h" ? "hour" : "day" };
  const untilMs = Date.parse(last) + dayMs;
  const until = Number.isNaN(untilMs) ? last || undefined : utcDate(untilMs);
  return { ...common, since: first || undefined, until, step: untilMs - Date.parse(first) <= 3 * dayMs ? "hour" : "day" };
}
