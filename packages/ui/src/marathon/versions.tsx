import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { Ago } from "../shared/ago.tsx";
import { Button } from "../shared/button.tsx";
import { StateLabel, type Tone } from "../shared/state-label.tsx";
import { type StoredVersion, type VersionHealth, versionOf, versions } from "./api.ts";
import type { App } from "./app.ts";
import { appRollback } from "./change.ts";
import { Diff } from "./diff.tsx";
import { differencesOf } from "./differences.ts";
import { saveDraft } from "./draft.ts";
import { ReleasesLink } from "./releases/releases-link.tsx";
import { defaultVersion } from "./rollouts/default-version.ts";
import { rolloutMessages } from "./rollouts/messages.ts";
import { messages } from "./messages.ts";

/** The versions are polled, because no event reports that the current version has become healthy. */
const pollMs = 5000;

const tones: Readonly<Record<VersionHealth, Tone>> = { healthy: "ok", never: "bad", unknown: "idle" };

/** Lists the versions of an app, with a diff against the current version and a rollback button. */
export function Versions({ app }: { app: App }): ReactNode {
  const { data: all = [] } = useQuery({ ...versions(app), refetchInterval: pollMs });
  const [chosen, choose] = useState<string>();
  const current = app.version ?? "";
  const shown = all.find(({ version }) => version === chosen && version !== current) ?? defaultVersion(all, current);
  return (
    <div className="split versions">
      <div className="card">
        <ul className="version-list">
          {all.map(({ version, health, principal }) => (
            <li key={version}>
              <button
                type="button"
                aria-pressed={version === shown?.version}
                disabled={version === current}
                onClick={() => choose(version)}
              >
                <Ago atMs={Date.parse(version)} />
                {version === current && health === "never" ? (
                  <StateLabel tone="wait">{rolloutMessages.notHealthyYet}</StateLabel>
                ) : (
                  <StateLabel tone={tones[health]}>{rolloutMessages.health[health]}</StateLabel>
                )}
                <span className="muted">
                  {version === current ? messages.current : new Date(version).toLocaleString()}
                  {principal !== undefined && ` · ${rolloutMessages.changedBy(principal)}`}
                </span>
              </button>
            </li>
          ))}
        </ul>
      </div>
      <div>
        {shown === undefined ? <p className="muted">{messages.oneVersion}</p> : <Comparison app={app} target={shown} />}
        <ReleasesLink groupId={app.id.slice(0, app.id.lastIndexOf("/"))} />
      </div>
    </div>
  );
}

function Comparison({ app, target: { version, health } }: { app: App; target: StoredVersion }): ReactNode {
  const { data: now } = useQuery({ ...versionOf(app, app.version ?? ""), enabled: app.version !== undefined });
  const { data: then } = useQuery(versionOf(app, version));
  const navigate = useNavigate();
  const rollBack = (): void => {
    saveDraft({ title: app.id, change: appRollback(app, version) });
    void navigate({ to: "/plan" });
  };
  return (
    <>
      <div className="bar">
        <h2>{messages.backTo(new Date(version).toLocaleString())}</h2>
        <span className="push" />
        <Button className="writes" look="main" disabled={!then} onClick={rollBack}>
          {messages.planRollBack}
        </Button>
      </div>
      {health !== "healthy" && <p className={tones[health]}>{rolloutMessages.healthNotes[health]}</p>}
      {now && then && <Diff differences={differencesOf(now, then)} />}
    </>
  );
}
