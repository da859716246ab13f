import type { Release } from "@mesolite/api";
import { withMachineNames } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import { Link, getRouteApi } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Problem } from "../../shared/problem.tsx";
import { Name } from "../../shared/name.tsx";
import { StateLabel, type Tone } from "../../shared/state-label.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { ChangeDialog } from "../change-dialog.tsx";
import { messages } from "../messages.ts";
import { releaseMessages as texts } from "./messages.ts";
import { releasesOf } from "./releases-link.tsx";
import { revisionText } from "../projects/project-table.tsx";

const route = getRouteApi("/releases/$groupId");
const pollMs = 2000;
const tones: Readonly<Record<Release["outcome"], Tone>> = {
  deploying: "wait",
  succeeded: "ok",
  failed: "bad",
  cancelled: "idle",
};

/** Lists the releases of a group, and rolls the group back to one of them. */
export function ReleasesPage(): ReactNode {
  const { groupId } = route.useParams();
  return (
    <>
      <div className="bar">
        <h1>{texts.releasesOf(groupId)}</h1>
        <span className="push" />
        <Link className="btn" to="/" search={{ q: `${groupId}/` }}>
          {messages.applications}
        </Link>
        <RollbackButton groupId={groupId} />
      </div>
      <ReleaseList groupId={groupId} />
    </>
  );
}

export function RollbackButton({ groupId }: { groupId: string }): ReactNode {
  const target = useQuery(releasesOf(groupId)).data?.rollbackTarget;
  const [chosen, choose] = useState<number>();
  return (
    <>
      {target !== undefined && (
        <Button className="writes" onClick={() => choose(target)}>
          {texts.rollBackTo(target)}
        </Button>
      )}
      {chosen !== undefined && <RollbackDialog groupId={groupId} to={chosen} close={() => choose(undefined)} />}
    </>
  );
}

export function ReleaseList({ groupId }: { groupId: string }): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery({ ...releasesOf(groupId), refetchInterval: pollMs });
  const [chosen, choose] = useState<number>();
  return (
    <div className="releases">
      <Problem error={error} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <DataTable
            label={texts.releases}
            rows={data.releases}
            columns={columns(groupId, data.releases[0], choose)}
            rowKey={({ number }) => String(number)}
            empty={texts.none}
            isOrdered
            isFiltered
          />
        </MaybeStale>
      )}
      {chosen !== undefined && <RollbackDialog groupId={groupId} to={chosen} close={() => choose(undefined)} />}
    </div>
  );
}

function columns(groupId: string, newest: Release | undefined, choose: (number: number) => void): CellColumn<Release>[] {
  return [
    { key: "number", title: texts.release, width: "90px", value: ({ number }) => number, cell: ({ number }) => <b>{number}</b> },
    {
      key: "outcome",
      title: texts.outcome,
      width: "130px",
      value: ({ outcome }) => outcome,
      cell: ({ outcome }) => <StateLabel tone={tones[outcome]}>{texts.outcomes[outcome]}</StateLabel>,
    },
    {
      key: "changes",
      title: texts.changes,
      value: (release) => changesText(groupId, release),
      cell: (release) => (
        <>
          {release.revision && <div className="mono">{revisionText(release)}</div>}
          {changesText(groupId, release)}
          {release.reason !== undefined && (
            <div className={release.outcome === "failed" ? "bad" : "muted"}>{withMachineNames(release.reason)}</div>
          )}
        </>
      ),
    },
    {
      key: "principal",
      title: texts.principal,
      width: "120px",
      isOptional: true,
      value: ({ principal = "–" }) => principal,
      cell: ({ principal = "–" }) => <Name text={principal} />,
    },
    {
      key: "time",
      title: texts.time,
      width: "130px",
      value: ({ version }) => version,
      cell: ({ version }) => <Ago atMs={Date.parse(version)} />,
    },
    {
      key: "actions",
      title: texts.actions,
      width: "100px",
      actions: true,
      value: () => "",
      cell: (release) =>
        release !== newest &&
        release.outcome === "succeeded" && (
          <Button className="writes" isSmall look="quiet" onClick={() => choose(release.number)}>
            {texts.returnHere}
          </Button>
        ),
    },
  ];
}

function changesText(groupId: string, { kind, restores, changes, secrets, discardedSecrets = [] }: Release): string {
  return [
    ...(restores === undefined ? [] : [texts.rollbackTo(restores)]),
    ...(kind === "snapshot" ? [texts.snapshot] : []),
    ...changes.map(
      ({ id, change, fields }) => `${id.slice(groupId.length + 1)}: ${fields.join(", ") || texts.changeKinds[change]}`,
    ),
    ...secrets.filter((name) => !discardedSecrets.includes(name)).map((name) => texts.secret(name)),
    ...discardedSecrets.map((name) => texts.discardedSecret(name)),
  ].join(" · ");
}

function RollbackDialog({ groupId, to, close }: { groupId: string; to: number; close: () => void }): ReactNode {
  return (
    <ChangeDialog
      title={texts.rollBackTo(to)}
      confirm={messages.rollBack}
      change={{ method: "POST", path: `releases${groupId}/rollback`, query: { to: String(to) }, isUnforced: true }}
      summary={({ apps }) => (
        <>
          <p>{texts.scope}</p>
          <ul className="affected-apps">
            {apps.map(({ id, change }) => (
              <li key={id}>
                <b>{id}</b> {texts.effects[change]}
              </li>
            ))}
          </ul>
        </>
      )}
      close={close}
    />
  );
}
