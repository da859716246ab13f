import type { Volume } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { Link, getRouteApi, useNavigate } from "@tanstack/react-router";
import { type ReactNode, Suspense, lazy, useMemo, useState } from "react";
import { MaybeStale } from "../../shared/banner.tsx";
import { type Chip, Chips } from "../../shared/chips.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Problem } from "../../shared/problem.tsx";
import { apps } from "../api.ts";
import { messages } from "../messages.ts";
import { volumeMessages } from "./messages.ts";
import { OperationList } from "./operation-list.tsx";
import { type Selection, volumeColumns } from "./volume-columns.tsx";
import { type VolumeState, volumeStates } from "./volume.ts";
import { volumes } from "./volumes.ts";

const VolumeDialog = lazy(async () => ({ default: (await import("./volume-dialogs.tsx")).VolumeDialog }));
const route = getRouteApi("/volumes");

/** Lists persistent volumes. `?app=` and `?state=` filter the list. */
export function VolumesPage(): ReactNode {
  const { app } = route.useSearch();
  const { data, error, dataUpdatedAt } = useQuery(volumes(app));
  const [selected, select] = useState<Selection>();
  return (
    <>
      <div className="bar">
        <h1>{app === undefined ? messages.volumes : volumeMessages.volumesOf(app)}</h1>
        {app !== undefined && (
          <Link className="btn push" to="/volumes">
            {volumeMessages.showAllVolumes}
          </Link>
        )}
      </div>
      <Problem error={error} what={volumeMessages.notLoaded} />
      <OperationList scope={app} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <VolumeList all={data} select={select} />
        </MaybeStale>
      )}
      <Suspense>{selected && <VolumeDialog {...selected} close={() => select(undefined)} />}</Suspense>
    </>
  );
}

function VolumeList({ all, select }: { all: readonly Volume[]; select: (selection: Selection) => void }): ReactNode {
  const { app, state } = route.useSearch();
  const navigate = useNavigate();
  const existing = useQuery(apps).data;
  const columns = useMemo(() => volumeColumns(new Set(existing?.map(({ id }) => id)), select), [existing, select]);
  const rows = useMemo(() => (state === undefined ? all : all.filter((volume) => volume.state === state)), [all, state]);
  const filter = (next: VolumeState | "all"): void =>
    void navigate({
      to: "/volumes",
      search: { ...(app !== undefined && { app }), ...(next !== "all" && { state: next }) },
      replace: true,
    });
  if (all.length === 0)
    return (
      <div className="card empty">
        <p>{app === undefined ? volumeMessages.noVolumes : volumeMessages.noVolumesOf(app)}</p>
        <p>{volumeMessages.onlyPermitted}</p>
      </div>
    );
  return (
    <div className="volumes">
      <Chips label={messages.state} chips={chipsOf(all, state)} value={state ?? "all"} choose={filter} />
      <DataTable
        label={messages.volumes}
        rows={rows}
        columns={columns}
        rowKey={({ id }) => id}
        initialOrder={{ key: "owner", descending: false }}
        empty={messages.nothingFound}
        isMain
      />
    </div>
  );
}

/**
 * Returns the filter chips. The chip of the selected state stays even if no volume is in that state, so that the filter remains
 * visible.
 */
function chipsOf(all: readonly Volume[], selected: VolumeState | undefined): Chip<VolumeState | "all">[] {
  const chips = volumeStates.map((value) => ({
    value,
    text: volumeMessages.states[value],
    count: all.filter(({ state }) => state === value).length,
  }));
  return [
    { value: "all", text: messages.all, count: all.length },
    ...chips.filter(({ value, count }) => count > 0 || value === selected),
  ];
}
