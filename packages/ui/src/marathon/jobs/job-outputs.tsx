import { outputRetentionDays, outputsDirectory, parseOutputsPath, type StoredArtifact } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { DataTable } from "../../shared/data-table.tsx";
import { bytes, span } from "../../shared/format.ts";
import { Problem } from "../../shared/problem.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { artifactsBelow, downloadUrlOf } from "../artifacts/artifacts.ts";
import type { Job } from "./jobs.ts";
import { messages } from "./messages.ts";

type Row = StoredArtifact & { readonly runId: string; readonly rank: number };

/** Lists the archives in which the tasks of a job have stored their outputs. */
export function JobOutputs({ job }: { job: Job }): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery(artifactsBelow(outputsDirectory(job.id)));
  const rows = (data?.artifacts ?? [])
    .flatMap((artifact) => {
      const place = parseOutputsPath(artifact.path);
      return place ? { ...artifact, ...place } : [];
    })
    .sort((a, b) => b.runId.localeCompare(a.runId) || a.rank - b.rank);
  if (rows.length === 0) return <Problem error={error} />;
  return (
    <>
      <h2 className="apart">{`${messages.outputs}: ${job.run.outputs?.join(", ")}`}</h2>
      <DataTable
        label={messages.outputs}
        rows={rows}
        columns={columns(dataUpdatedAt)}
        rowKey={({ path }) => path}
        empty=""
        isOrdered
        isMain={false}
      />
    </>
  );
}

function columns(nowMs: number): CellColumn<Row>[] {
  const leftMs = ({ uploadedAt }: Row): number => Math.max(0, Date.parse(uploadedAt) + outputRetentionDays * 86_400_000 - nowMs);
  return [
    { key: "run", title: messages.run, value: ({ runId }) => runId },
    { key: "rank", title: messages.rank, width: "70px", numeric: true, value: ({ rank }) => rank },
    {
      key: "size",
      title: messages.outputSize,
      width: "100px",
      numeric: true,
      isOptional: true,
      value: ({ sizeBytes }) => sizeBytes,
      cell: ({ sizeBytes }) => bytes(sizeBytes),
    },
    {
      key: "left",
      title: messages.keptFor,
      width: "120px",
      numeric: true,
      isOptional: true,
      value: leftMs,
      cell: (row) => span(leftMs(row)),
    },
    {
      key: "download",
      title: messages.downloadOutput,
      width: "100px",
      actions: true,
      value: () => "",
      cell: ({ path }) => (
        <a href={downloadUrlOf(path)} download>
          {messages.downloadOutput}
        </a>
      ),
    },
  ];
}
