import type { AppState } from "@mesolite/api";
import type { ReactNode } from "react";
import { MaybeStale } from "../shared/banner.tsx";
import { Chips } from "../shared/chips.tsx";
import { PlainLink } from "../shared/plain-link.tsx";
import { Problem } from "../shared/problem.tsx";
import { SearchBox } from "../shared/search-box.tsx";
import { type AppRow, stateCounts } from "./app-rows.ts";
import { messages } from "./messages.ts";

/** The filters and view mode of the list, which are stored in the URL. */
export interface AppsSearch {
  readonly q?: string | undefined;
  readonly state?: AppState | undefined;
  readonly view?: "tree" | undefined;
}

interface Props {
  readonly search: AppsSearch;
  readonly change: (next: AppsSearch) => void;
  readonly typed: string;
  readonly type: (text: string) => void;
  /** The search results before the state filter is applied. Undefined until Marathon responds. */
  readonly found: readonly AppRow[] | undefined;
  /** Whether any app exists, regardless of the search. */
  readonly isAny: boolean;
  readonly error: Error | null;
  /** When the displayed data was received from Marathon. */
  readonly atMs: number;
  /** The table. */
  readonly children: ReactNode;
}

/** The layout of the app list page. */
export function AppsLayout({ search, change, typed, type, found, isAny, error, atMs, children }: Props): ReactNode {
  const isTree = search.view === "tree";
  return (
    <>
      <div className="bar">
        <h1>{messages.applications}</h1>
        <SearchBox className="push" label={messages.searchApps} value={typed} change={type} />
        <button
          type="button"
          className="btn opt"
          aria-pressed={isTree}
          onClick={() => change({ view: isTree ? undefined : "tree" })}
        >
          {messages.groupTree}
        </button>
        <PlainLink className="btn main writes" to="/create">
          {messages.create}
        </PlainLink>
      </div>
      <Problem error={error} what={found ? messages.staleData : messages.noResponseFromMarathon} />
      {found && isAny && <StateChips rows={found} value={search.state} choose={(state) => change({ state })} />}
      {found && (
        <MaybeStale isOld={error !== null} sinceMs={atMs}>
          {children}
        </MaybeStale>
      )}
    </>
  );
}

interface ChipsProps {
  readonly rows: readonly AppRow[];
  readonly value: AppState | undefined;
  readonly choose: (state: AppState | undefined) => void;
}

function StateChips({ rows, value, choose }: ChipsProps): ReactNode {
  const counts = stateCounts(rows);
  // Keep the selected chip even if no app is in that state any more, so that the user can deselect it.
  const all =
    value === undefined || counts.some(({ state }) => state === value) ? counts : [...counts, { state: value, count: 0 }];
  return (
    <Chips
      label={messages.state}
      value={value ?? "all"}
      choose={(next) => choose(next === "all" ? undefined : next)}
      chips={[
        { value: "all" as const, text: messages.all, count: rows.length },
        ...all.map(({ state, count }) => ({ value: state, text: messages.states[state], count })),
      ]}
    />
  );
}

/** Replaces the table while there are no apps. */
export function FirstApp(): ReactNode {
  return (
    <>
      <p>{messages.noAppYet}</p>
      <PlainLink className="btn main writes" to="/create">
        {messages.createFirst}
      </PlainLink>
    </>
  );
}
