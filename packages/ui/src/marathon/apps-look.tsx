import type { ReactNode } from "react";
import { Aged } from "../shared/banner.tsx";
import { Chips } from "../shared/chips.tsx";
import { PlainLink } from "../shared/plain-link.tsx";
import { Problem } from "../shared/problem.tsx";
import { SearchBox } from "../shared/search-box.tsx";
import { type AppRow, stateCounts } from "./app-rows.ts";
import type { AppState } from "./app-state.ts";
import { messages } from "./messages.ts";

/** What the list is narrowed to and how it is shown: it stands in the address. */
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
  /** What the search has found, in all states; undefined until Marathon has answered. */
  readonly found: readonly AppRow[] | undefined;
  /** There is an app, found or not. */
  readonly isAny: boolean;
  readonly error: Error | null;
  /** When Marathon said what is shown. */
  readonly atMs: number;
  /** The table. */
  readonly children: ReactNode;
}

/** What the page of all applications looks like. */
export function AppsLook({ search, change, typed, type, found, isAny, error, atMs, children }: Props): ReactNode {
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
        <PlainLink className="btn main" to="/create">
          {messages.create}
        </PlainLink>
      </div>
      <Problem error={error} what={found ? messages.oldData : messages.noAnswerFromMarathon} />
      {found && isAny && <StateChips rows={found} value={search.state} choose={(state) => change({ state })} />}
      {found && (
        <Aged isOld={error !== null} sinceMs={atMs}>
          {children}
        </Aged>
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
  // What was chosen stays there to be taken back, also when there is none any more.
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

/** Stands in the place of the table while there is nothing to list. */
export function FirstApp(): ReactNode {
  return (
    <>
      <p>{messages.noAppYet}</p>
      <PlainLink className="btn main" to="/create">
        {messages.createFirst}
      </PlainLink>
    </>
  );
}
