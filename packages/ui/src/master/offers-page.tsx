import { type ReactNode, useMemo } from "react";
import { Ago } from "../shared/ago.tsx";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { mib, trim } from "../shared/format.ts";
import { PlainLink } from "../shared/plain-link.tsx";
import { Name } from "../shared/name.tsx";
import type { Cluster, Offer } from "./cluster/cluster.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { Loading } from "./loading.tsx";
import { hostOf } from "./states.ts";
import { messages } from "./messages.ts";

/** Lists the outstanding offers, with the framework that holds each one and its age. */
export function OffersPage(): ReactNode {
  const { cluster, revision } = useCluster();
  const rows = useMemo(() => [...cluster.offers.values()], [cluster, revision]);
  const columns = useMemo(() => columnsOf(cluster), [cluster]);
  return (
    <>
      <div className="bar">
        <h1>{messages.offers}</h1>
        <span className="muted">{messages.offersOf(rows.length)}</span>
      </div>
      <p className="hint">{messages.offersHint}</p>
      <Loading>
        <DataTable
          label={messages.offers}
          rows={rows}
          columns={columns}
          rowKey={({ id }) => id}
          initialOrder={{ key: "since", descending: false }}
          empty={messages.noOffers}
          isMain
        />
      </Loading>
    </>
  );
}

function columnsOf(cluster: Cluster): CellColumn<Offer>[] {
  const framework = ({ frameworkId }: Offer): string => cluster.frameworks.get(frameworkId)?.name ?? frameworkId;
  return [
    {
      key: "framework",
      title: messages.heldBy,
      value: framework,
      cell: (offer) => (
        <PlainLink to="/frameworks/$frameworkId" params={{ frameworkId: offer.frameworkId }}>
          {framework(offer)}
        </PlainLink>
      ),
    },
    {
      key: "since",
      title: messages.since,
      width: "116px",
      value: ({ sinceMs }) => sinceMs,
      cell: ({ sinceMs }) => <Ago atMs={sinceMs} />,
    },
    {
      key: "host",
      title: messages.agent,
      width: "24%",
      value: ({ agentId }) => hostOf(cluster, agentId),
      cell: ({ agentId }) => (
        <PlainLink to="/agents/$agentId" params={{ agentId }}>
          <Name text={hostOf(cluster, agentId)} />
        </PlainLink>
      ),
    },
    { key: "role", title: messages.role, width: "14%", isOptional: true, value: ({ role }) => role },
    {
      key: "cpus",
      title: messages.cpu,
      width: "70px",
      numeric: true,
      value: ({ amounts }) => amounts.cpus,
      cell: ({ amounts }) => trim(amounts.cpus),
    },
    {
      key: "mem",
      title: messages.memory,
      width: "100px",
      numeric: true,
      isOptional: true,
      value: ({ amounts }) => amounts.mem,
      cell: ({ amounts }) => mib(amounts.mem),
    },
    {
      key: "disk",
      title: messages.disk,
      width: "100px",
      numeric: true,
      isOptional: true,
      value: ({ amounts }) => amounts.disk,
      cell: ({ amounts }) => mib(amounts.disk),
    },
  ];
}
