import type { TeamStatus } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Banner, MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { mib, trim } from "../../shared/format.ts";
import { Problem } from "../../shared/problem.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { ConfirmRemoval } from "../cluster/dialogs.tsx";
import { cluster } from "../cluster/queries.ts";
import { whoami } from "../use-read-only.ts";
import { messages } from "./messages.ts";
import { isSize, TeamDialog } from "./team-dialog.tsx";

const pollMs = 5_000;

/** Shows each team's usage against its quota. Administrators can also change the teams. */
export function TeamsPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery({
    queryKey: ["cluster", "teams"],
    queryFn: async ({ signal }) => (await cluster.call("GET /teams", { signal })).teams,
    refetchInterval: pollMs,
  });
  const isAdmin = useQuery(whoami).data?.role === "admin";
  const [opened, open] = useState<{ readonly team?: TeamStatus }>();
  const [removed, remove] = useState<string>();
  const actions: CellColumn<TeamStatus> = {
    key: "actions",
    title: messages.actions,
    actions: true,
    width: "150px",
    value: () => "",
    cell: (team) => (
      <>
        <Button isSmall look="quiet" onClick={() => open({ team })}>
          {isAdmin ? messages.editTeam : messages.viewTeam}
        </Button>
        {isAdmin && (
          <Button isSmall look="quiet" aria-label={messages.removeUserOf(team.name)} onClick={() => remove(team.name)}>
            {messages.removeUser}
          </Button>
        )}
      </>
    ),
  };
  return (
    <>
      <div className="bar">
        <h1>{messages.teamsTitle}</h1>
        <span className="push" />
        {isAdmin && (
          <Button look="main" onClick={() => open({})}>
            {messages.addTeam}
          </Button>
        )}
      </div>
      <Problem error={error} what={messages.requestFailed} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          {[...new Set(data.flatMap(({ warnings }) => warnings))].map((text) => (
            <Banner key={text}>
              <span>
                <b>{data.flatMap(({ name, warnings }) => (warnings.includes(text) ? name : [])).join(", ")}:</b> {text}
              </span>
            </Banner>
          ))}
          <DataTable
            label={messages.teamsTitle}
            rows={data}
            columns={[...columns(data), actions]}
            rowKey={({ name }) => name}
            empty={messages.noTeam}
          />
        </MaybeStale>
      )}
      {opened && <TeamDialog team={opened.team} isReadOnly={!isAdmin} close={() => open(undefined)} />}
      {removed !== undefined && (
        <ConfirmRemoval
          title={messages.removeTeamTitle(removed)}
          confirm={messages.removeUser}
          send={() => cluster.call("DELETE /teams/{name}", { params: { name: removed } })}
          close={() => remove(undefined)}
        >
          <p>{messages.removeTeamPlan}</p>
        </ConfirmRemoval>
      )}
    </>
  );
}

/** A resource other than CPUs and memory has a column only if a quota names it. */
function columns(teams: readonly TeamStatus[]): CellColumn<TeamStatus>[] {
  const resources = new Set(["cpus", "mem", ...teams.flatMap(({ guarantee, limit }) => Object.keys({ ...guarantee, ...limit }))]);
  return [
    {
      key: "name",
      title: messages.team,
      value: ({ name }) => name,
      cell: ({ name, preemptible }) => (
        <>
          <b>{name}</b> {preemptible && <span className="muted">{messages.preemptible}</span>}
        </>
      ),
    },
    ...[...resources].map(usageColumn),
    { key: "weight", title: messages.teamWeight, width: "80px", isOptional: true, value: ({ weight }) => weight },
    { key: "members", title: messages.teamMembers, isOptional: true, value: ({ members }) => members.join(", ") },
  ];
}

function usageColumn(resource: string): CellColumn<TeamStatus> {
  const format = isSize(resource) ? mib : trim;
  const titles: Readonly<Record<string, string>> = messages.teamResources;
  return {
    key: `used-${resource}`,
    title: titles[resource] ?? resource,
    isOptional: resource !== "cpus",
    value: ({ used }) => used?.[resource] ?? 0,
    cell: ({ used, guarantee: { [resource]: guarantee }, limit: { [resource]: limit } }) => {
      const amount = used ? format(used[resource] ?? 0) : messages.usageUnknown;
      return (
        <>
          {limit === undefined ? amount : messages.usedOfLimit(amount, format(limit))}
          {guarantee !== undefined && <div className="muted">{messages.guaranteed(format(guarantee))}</div>}
        </>
      );
    },
  };
}
