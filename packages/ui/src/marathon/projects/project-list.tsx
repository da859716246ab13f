import type { Project } from "@mesolite/api";
import { withPublicAddresses } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { projects } from "../api.ts";
import type { AppRow } from "../app-rows.ts";
import { marathon } from "../client.ts";
import { listMessages as texts } from "./list-messages.ts";
import { byName, ProjectTable } from "./project-table.tsx";

const StopDialog = lazy(async () => ({ default: (await import("./stop-dialog.tsx")).StopDialog }));

/** Lists the projects that have one of the `chosen` apps. */
export function ProjectList({ rows, chosen }: { rows: readonly AppRow[]; chosen: readonly AppRow[] }): ReactNode {
  const [order, setOrder] = useState(byName);
  const { data = [] } = useQuery(projects);
  const groups = new Set(data.length > 0 ? chosen.map(({ prefix }) => prefix) : []);
  return (
    <ProjectTable
      projects={data.filter(({ id }) => groups.has(`${id}/`))}
      rows={rows}
      order={order}
      setOrder={setOrder}
      address={(project) => <ProjectAddresses project={project} isInRow />}
      action={(project) => <StopButton id={project.id} action={project.stopped.length > 0 ? "start" : "stop"} isInRow />}
    />
  );
}

/** The addresses at which clients outside the cluster reach a project. A row shows one, and reads it once for each release. */
export function ProjectAddresses({ project: { id, release }, isInRow }: { project: Project; isInRow?: true }): ReactNode {
  const { data = [] } = useQuery({
    queryKey: ["project-addresses", id, release?.version, release?.outcome],
    queryFn: ({ signal }) => marathon.services.list({ app: id, signal }),
    ...(isInRow && { staleTime: "static" }),
  });
  const addresses = data
    .flatMap((service) => withPublicAddresses(service).addresses)
    .filter(({ kind, unserved, loopback, redirectsTo }) => kind !== "dns" && !unserved && !loopback && !redirectsTo)
    .toSorted((a, b) => Number(b.kind === "url") - Number(a.kind === "url"));
  return [...new Set(addresses.map(({ address }) => address))].slice(0, isInRow ? 1 : undefined).map((address) =>
    /^https?:\/\/[^*]+$/.test(address) ? (
      <a key={address} className="link mono project-address" href={address} target="_blank" rel="noreferrer">
        {address}
      </a>
    ) : (
      <span key={address} className="mono project-address">
        {address}
      </span>
    ),
  );
}

export function StopButton({ id, action, isInRow }: { id: string; action: "stop" | "start"; isInRow?: true }): ReactNode {
  const [chosen, choose] = useState<typeof action>();
  return (
    <>
      <Button className="writes" isSmall={isInRow} look={isInRow && "quiet"} onClick={() => choose(action)}>
        {texts[action]}
      </Button>
      <Suspense>{chosen && <StopDialog id={id} action={chosen} close={() => choose(undefined)} />}</Suspense>
    </>
  );
}
