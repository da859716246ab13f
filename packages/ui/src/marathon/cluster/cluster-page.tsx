import type { ClusterStatus } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Banner, MaybeStale } from "../../shared/banner.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Problem } from "../../shared/problem.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { whoami } from "../use-read-only.ts";
import { Backups } from "./backups.tsx";
import { ConfirmRebuild } from "./confirm-rebuild.tsx";
import { Frameworks } from "./frameworks.tsx";
import { JoinTokens } from "./join-tokens.tsx";
import { Keys } from "./keys.tsx";
import { machineState, type Member } from "./machine-state.ts";
import { messages } from "./messages.ts";
import { PublicAddress, PublicAddressDialog } from "./public-address.tsx";
import { listPollMs, status } from "./queries.ts";
import { Expiry } from "./section.tsx";

/** The machines of a cluster from `mesolite init`. Administrators also see join tokens, keys and backups. */
export function ClusterPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery(status);
  const caller = useQuery({ ...whoami, refetchInterval: listPollMs }).data;
  const [edited, edit] = useState<Member>();
  return (
    <>
      <div className="bar">
        <h1>{messages.machines}</h1>
        <span className="muted">{data?.name}</span>
      </div>
      <Problem error={error} what={messages.requestFailed} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          {data.warnings.map(({ code, text }, index) => (
            <Banner key={index} isBad={!data.quorum.hasQuorum || code === "upgradeFailed"}>
              <span>{withCode(text)}</span>
              {code === "rebuildUnconfirmed" && caller?.role === "admin" && <ConfirmRebuild />}
            </Banner>
          ))}
          {data.network && data.network.waitsFor.length > 0 && (
            <Banner isBad={false}>
              <span>{messages.networkWaitsFor(data.network.waitsFor.join("; "))}</span>
            </Banner>
          )}
          <Summary status={data} nowMs={dataUpdatedAt} />
          <DataTable
            label={messages.machines}
            rows={data.machines}
            columns={columns(data, dataUpdatedAt, caller?.role === "admin" ? edit : undefined)}
            rowKey={({ id }) => id}
            empty={messages.nothingFound}
          />
        </MaybeStale>
      )}
      {edited && <PublicAddressDialog machine={edited} close={() => edit(undefined)} />}
      {(data ?? error) && caller && caller.role !== "viewer" && <Frameworks caller={caller} />}
      {(data ?? error) && caller?.role === "admin" && (
        <>
          <JoinTokens />
          <Keys />
          <Backups />
        </>
      )}
    </>
  );
}

/** The warnings have commands in backticks. */
function withCode(text: string): ReactNode {
  return text.split("`").map((part, i) =>
    i % 2 === 0 ? (
      part
    ) : (
      <code key={i} className="mono">
        {part}
      </code>
    ),
  );
}

function Summary({ status: { quorum, network, ...rest }, nowMs }: { status: ClusterStatus; nowMs: number }): ReactNode {
  const { hasQuorum, available, voters, isManaged } = quorum;
  const isComplete = available === undefined || available === voters;
  const leader = (name: string | undefined): ReactNode => name ?? <StateLabel tone="bad">{messages.noLeader}</StateLabel>;
  const servers = available === undefined || voters === undefined ? undefined : messages.serversOf(available, voters);
  return (
    <div className="card pad cluster-summary">
      <dl className="facts wide">
        <div>
          <dt>{messages.quorum}</dt>
          <dd>
            <StateLabel tone={hasQuorum ? (isComplete ? "ok" : "wait") : "bad"}>
              {hasQuorum ? messages.hasQuorum : messages.noQuorum}
            </StateLabel>{" "}
            <span className="muted">{isManaged ? servers : messages.externalEnsemble}</span>
          </dd>
        </div>
        <div>
          <dt>{messages.leadingMaster}</dt>
          <dd>{leader(rest.masterLeader)}</dd>
        </div>
        <div>
          <dt>{messages.leadingMarathon}</dt>
          <dd>{leader(rest.marathonLeader)}</dd>
        </div>
        {network && (
          <div>
            <dt>{messages.clusterNetwork}</dt>
            <dd>
              {network.isReady ? (
                <span className="mono">{network.range}</span>
              ) : (
                <StateLabel tone="wait">{messages.networkWaiting}</StateLabel>
              )}{" "}
              <span className="muted">{network.isolation ? messages.isolationOn : messages.isolationOff}</span>
            </dd>
          </div>
        )}
        <div>
          <dt>{messages.caExpiry}</dt>
          <dd>
            <Expiry atMs={rest.caExpiresAtMs} nowMs={nowMs} />
          </dd>
        </div>
      </dl>
    </div>
  );
}

function columns(
  { machines, masterLeader, marathonLeader, network, warnings, upgrade }: ClusterStatus,
  nowMs: number,
  edit: ((machine: Member) => void) | undefined,
): CellColumn<Member>[] {
  const leads = ({ name, report }: Member): string =>
    [name === masterLeader && "Mesos", name === marathonLeader && "Marathon", report?.zookeeper === "leader" && "ZooKeeper"]
      .filter(Boolean)
      .join(", ");
  const stateOf = (machine: Member): ReturnType<typeof machineState> =>
    upgrade?.machine === machine.name ? { tone: "busy", text: messages.machineUpgrading } : machineState(machine, warnings);
  const subnetColumn: CellColumn<Member> = {
    key: "subnet",
    title: messages.subnet,
    isOptional: true,
    value: ({ subnet }) => subnet ?? "",
    cell: ({ subnet }) => <span className="mono">{subnet}</span>,
  };
  const publicColumn: CellColumn<Member> = {
    key: "publicAddress",
    title: messages.publicAddress,
    isOptional: true,
    value: ({ publicAddress }) => publicAddress ?? "",
    cell: (machine) => <PublicAddress machine={machine} edit={edit} />,
  };
  return [
    { key: "name", title: messages.machine, value: ({ name }) => name, cell: ({ name }) => <b>{name}</b> },
    {
      key: "state",
      title: messages.machineState,
      value: (machine) => stateOf(machine).text,
      cell: (machine) => <StateLabel tone={stateOf(machine).tone}>{stateOf(machine).text}</StateLabel>,
    },
    { key: "role", title: messages.role, value: ({ role }) => messages.machineRoles[role] },
    { key: "leads", title: messages.leaderOf, isOptional: true, value: leads },
    {
      key: "ip",
      title: messages.address,
      isOptional: true,
      value: ({ ip }) => ip,
      cell: ({ ip }) => <span className="mono">{ip}</span>,
    },
    ...(edit || machines.some(({ publicAddress }) => publicAddress) ? [publicColumn] : []),
    ...(network ? [subnetColumn] : []),
    {
      key: "version",
      title: messages.release,
      isOptional: true,
      value: ({ report }) => [report?.version, report?.gitSha?.slice(0, 7)].filter(Boolean).join(" · "),
    },
    {
      key: "certificate",
      title: messages.certificateExpiry,
      isOptional: true,
      value: ({ report }) => report?.certificateExpiresAtMs ?? 0,
      cell: ({ report }) => report && <Expiry atMs={report.certificateExpiresAtMs} nowMs={nowMs} />,
    },
  ];
}
