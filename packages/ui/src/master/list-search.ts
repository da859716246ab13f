import { useNavigate, useSearch } from "@tanstack/react-router";

/** The filters of a list. They are stored in the URL, so that a filtered view can be shared. */
export interface ListSearch {
  readonly q: string;
  readonly state: string;
}

export function useListSearch(): ListSearch & { readonly change: (to: Partial<ListSearch>) => void } {
  const found: Record<string, unknown> = useSearch({ strict: false });
  const navigate = useNavigate();
  const [q, state] = [found["q"], found["state"]].map((value) => (value === undefined ? "" : String(value))) as [string, string];
  const change = (to: Partial<ListSearch>): void => {
    const next = { q, state, ...to };
    const search = Object.fromEntries(Object.entries(next).filter(([, value]) => value !== ""));
    void navigate({ to: ".", search: search as never, replace: true });
  };
  return { q, state, change };
}
