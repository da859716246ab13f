import { type ArtifactList, type StoredArtifact } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Banner, MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { bytes } from "../../shared/format.ts";
import { Problem } from "../../shared/problem.tsx";
import { SearchBox } from "../../shared/search-box.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { artifactsBelow, downloadUrlOf } from "./artifacts.ts";
import { messages } from "./messages.ts";

const UploadDialog = lazy(async () => ({ default: (await import("./dialogs.tsx")).UploadDialog }));
const DeleteDialog = lazy(async () => ({ default: (await import("./dialogs.tsx")).DeleteDialog }));

/** Lists the files of the artifact store, with their copies and the space that they use. */
export function ArtifactsPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery(artifactsBelow());
  const [search, setSearch] = useState("");
  const [isUploading, setUploading] = useState(false);
  const [removed, remove] = useState<string>();
  return (
    <>
      <div className="bar">
        <h1>{messages.title}</h1>
        <SearchBox className="push" value={search} change={setSearch} label={messages.searchPaths} />
        <Button className="writes" look="main" disabled={!data} onClick={() => setUploading(true)}>
          {messages.uploadFiles}
        </Button>
      </div>
      <Problem error={error} what={data ? messages.staleData : messages.cannotList} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <MissingCopies list={data} />
          <p className="muted">{[...data.teams, { ...data, group: messages.wholeStore }].map(usageText).join(" · ")}</p>
          <DataTable
            label={messages.title}
            rows={data.artifacts.filter(({ path }) => path.toLowerCase().includes(search.trim().toLowerCase()))}
            columns={columns(data.replicas.length, remove)}
            rowKey={({ path }) => path}
            empty={data.artifacts.length === 0 ? messages.noArtifactYet : messages.noMatch}
            isMain
          />
        </MaybeStale>
      )}
      <Suspense>
        {data && isUploading && <UploadDialog list={data} close={() => setUploading(false)} />}
        {removed !== undefined && <DeleteDialog path={removed} close={() => remove(undefined)} />}
      </Suspense>
    </>
  );
}

function usageText({ group, usedBytes, limitBytes }: ArtifactList["teams"][number]): string {
  return `${group}: ${limitBytes === undefined ? bytes(usedBytes) : messages.amountOf(bytes(usedBytes), bytes(limitBytes))}`;
}

function MissingCopies({ list }: { list: ArtifactList }): ReactNode {
  const lost = list.artifacts.filter(({ copies }) => copies === 0).length;
  const lagging = list.replicas.filter(({ missingFiles, problem }) => missingFiles > (problem === undefined ? lost : 0));
  return (
    <>
      {lost > 0 && <Banner isBad>{messages.lostFiles(lost)}</Banner>}
      {lagging.map(({ address, missingFiles, problem }) => (
        <Banner key={address}>
          {messages.missingCopies(address, missingFiles)} {problem}
        </Banner>
      ))}
    </>
  );
}

function columns(replicas: number, remove: (path: string) => void): CellColumn<StoredArtifact>[] {
  return [
    {
      key: "path",
      title: messages.path,
      value: ({ path }) => path,
      cell: ({ path, sha256 }) => (
        <a href={downloadUrlOf(path)} title={messages.downloadHint(sha256)}>
          <b>{path}</b>
        </a>
      ),
    },
    {
      key: "copies",
      title: messages.copies,
      value: ({ copies }) => copies,
      cell: ({ copies }) =>
        copies === 0 ? (
          <StateLabel tone="bad">{messages.missing}</StateLabel>
        ) : (
          <StateLabel tone={copies < replicas ? "wait" : "ok"}>{messages.amountOf(`${copies}`, `${replicas}`)}</StateLabel>
        ),
    },
    {
      key: "size",
      title: messages.size,
      isOptional: true,
      value: ({ sizeBytes }) => sizeBytes,
      cell: ({ sizeBytes }) => bytes(sizeBytes),
    },
    {
      key: "uploaded",
      title: messages.uploaded,
      isOptional: true,
      value: ({ uploadedAt }) => Date.parse(uploadedAt),
      cell: ({ uploadedAt }) => <Ago atMs={Date.parse(uploadedAt)} />,
    },
    { key: "by", title: messages.uploadedBy, isOptional: true, value: ({ uploadedBy = "" }) => uploadedBy },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: ({ path }) => (
        <Button className="writes" isSmall look="quiet" aria-label={messages.removeOf(path)} onClick={() => remove(path)}>
          {messages.remove}
        </Button>
      ),
    },
  ];
}
