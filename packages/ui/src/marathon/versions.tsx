import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { Ago } from "../shared/ago.tsx";
import { Button } from "../shared/button.tsx";
import { pathOf, versionOf, versions } from "./api.ts";
import type { App } from "./app.ts";
import { replacement } from "./change.ts";
import { Diff } from "./diff.tsx";
import { differencesOf } from "./differences.ts";
import { keepDraft } from "./draft.ts";
import { words } from "./words.ts";

/** Everything that the app was, what has changed since, and the way back. */
export function Versions({ app }: { app: App }): ReactNode {
  const { data: all = [] } = useQuery(versions(app));
  const [chosen, choose] = useState<string>();
  const current = app.version ?? "";
  // What was rolled back is newer than what runs: nobody wants that back at once.
  const shown = chosen ?? all.find((version) => version < current) ?? all.find((version) => version !== current);
  return (
    <div className="split versions">
      <div className="card">
        <ul className="version-list">
          {all.map((version) => (
            <li key={version}>
              <button
                type="button"
                aria-pressed={version === shown}
                disabled={version === current}
                onClick={() => choose(version)}
              >
                <Ago atMs={Date.parse(version)} />
                <span className="muted">{version === current ? words.current : new Date(version).toLocaleString()}</span>
              </button>
            </li>
          ))}
        </ul>
      </div>
      <div>{shown === undefined ? <p className="muted">{words.oneVersion}</p> : <Comparison app={app} version={shown} />}</div>
    </div>
  );
}

function Comparison({ app, version }: { app: App; version: string }): ReactNode {
  const { data: now } = useQuery({ ...versionOf(app, app.version ?? ""), enabled: app.version !== undefined });
  const { data: then } = useQuery(versionOf(app, version));
  const navigate = useNavigate();
  const rollBack = (): void => {
    const change = app.pod ? replacement(app, then) : ({ method: "PUT", path: pathOf(app), body: { version } } as const);
    keepDraft({ title: app.id, change });
    void navigate({ to: "/plan" });
  };
  return (
    <>
      <div className="bar">
        <h2>{words.backTo(new Date(version).toLocaleString())}</h2>
        <span className="push" />
        <Button look="main" disabled={!then} onClick={rollBack}>
          {words.planRollBack}
        </Button>
      </div>
      {now && then && <Diff differences={differencesOf(now, then)} />}
    </>
  );
}
