import "./files.css";
import { useQuery } from "@tanstack/react-query";
import { Fragment, type ReactNode, useMemo } from "react";
import { Ago } from "./ago.tsx";
import { DataTable } from "./data-table.tsx";
import type { CellColumn } from "./table-layout.tsx";
import { FileName } from "./file-name.tsx";
import { messages } from "./file-messages.ts";
import { bytes } from "./format.ts";
import { statusOf } from "./http.ts";
import { LogView } from "./log-view.tsx";
import { LargeDirectory } from "./large-directory.tsx";
import { baseName, type DirectoryPage, type SandboxFile, type SandboxFiles } from "./sandbox.ts";
import { SandboxProblem } from "./sandbox-problem.tsx";

interface Props {
  readonly files: SandboxFiles;
  readonly root: string;
  /**
   * The path relative to `root`, without a leading slash. "" is the sandbox itself. If the path names a file, that file is shown.
   */
  readonly path: string;
  readonly open: (path: string) => void;
}

const listingPollMs = 3000;
/** A directory with at most this many entries is loaded completely and can be sorted by any column. */
const maxSmallDirectory = 1_000;

/** Browses the directories and files of a sandbox. Clicking a file tails it. */
export function FileBrowser({ files, root, path, open }: Props): ReactNode {
  const full = path === "" ? root : `${root}/${path}`;
  const { data, error, dataUpdatedAt } = useQuery({
    queryKey: ["files", files.downloadUrl(full)],
    queryFn: ({ signal }) => inspect(files, full, signal),
    // Poll only small directories here. Files and large directories are polled by LogView and LargeDirectory. Nothing is polled
    // while the browser tab is hidden.
    refetchInterval: ({ state }) => (state.data && state.data.kind !== "directory" ? false : listingPollMs),
  });
  // LargeDirectory makes its own requests and reports its own errors.
  const ownError = data?.kind === "largeDirectory" ? null : error;
  const problem = (cause: Error | null, shownSinceMs: number): ReactNode => (
    <SandboxProblem error={cause} isRoot={path === ""} shownSinceMs={shownSinceMs} openRoot={() => open("")} />
  );
  const cells = useMemo(() => columns(files, (name) => open(path === "" ? name : `${path}/${name}`)), [files, path, open]);
  return (
    <div className="files" data-old={ownError !== null}>
      <Breadcrumbs path={path} open={open} />
      {problem(ownError, data ? dataUpdatedAt : 0)}
      {data?.kind === "file" && <LogView key={full} files={files} path={full} />}
      {data?.kind === "largeDirectory" && (
        <LargeDirectory key={full} files={files} path={full} total={data.page.total} columns={cells} problem={problem} />
      )}
      {data?.kind === "directory" && (
        <DataTable
          label={messages.files}
          rows={data.page.entries}
          columns={cells}
          rowKey={(file) => file.path}
          empty={messages.emptyDirectory}
        />
      )}
    </div>
  );
}

function Breadcrumbs({ path, open }: Pick<Props, "path" | "open">): ReactNode {
  const steps = path.split("/").filter((step) => step !== "");
  return (
    <nav className="files-path" aria-label={messages.pathLabel}>
      <button type="button" className="link" onClick={() => open("")}>
        {messages.sandbox}
      </button>
      {steps.map((step, i) => (
        <Fragment key={steps.slice(0, i + 1).join("/")}>
          <span className="faint">{"/"}</span>
          <button type="button" className="link" onClick={() => open(steps.slice(0, i + 1).join("/"))}>
            <FileName name={step} />
          </button>
        </Fragment>
      ))}
    </nav>
  );
}

type PathInfo = { readonly kind: "file" } | { readonly kind: "directory" | "largeDirectory"; readonly page: DirectoryPage };

async function inspect(files: SandboxFiles, path: string, signal: AbortSignal): Promise<PathInfo> {
  let page: DirectoryPage;
  try {
    page = await files.browse(path, { offset: 0, limit: maxSmallDirectory, contains: "" }, signal);
  } catch (error) {
    if (statusOf(error) !== 404) throw error;
    // Apache Mesos agents cannot browse a path that is a file, so try to read it instead.
    const isFile = await files.read(path, -1, 0, signal).catch(() => undefined);
    if (isFile) return { kind: "file" };
    throw error;
  }
  const [first] = page.entries;
  if (first?.path === path) return { kind: "file" };
  return { kind: page.total > page.entries.length ? "largeDirectory" : "directory", page };
}

function columns(files: SandboxFiles, open: (name: string) => void): CellColumn<SandboxFile>[] {
  return [
    {
      key: "name",
      title: messages.name,
      value: (file) => baseName(file.path),
      cell: (file) => <Entry file={file} open={open} />,
    },
    {
      key: "size",
      title: messages.size,
      width: "110px",
      value: (file) => file.size,
      numeric: true,
      cell: (file) => bytes(file.size),
    },
    {
      key: "mtime",
      title: messages.changed,
      width: "130px",
      isOptional: true,
      value: (file) => file.mtime,
      numeric: true,
      cell: (file) => <Ago atMs={file.mtime * 1000} />,
    },
    {
      key: "mode",
      title: messages.mode,
      width: "110px",
      isOptional: true,
      value: (file) => file.mode,
      cell: (file) => <span className="mono muted">{file.mode}</span>,
    },
    { key: "owner", title: messages.owner, width: "130px", isOptional: true, value: (file) => `${file.uid}:${file.gid}` },
    {
      key: "get",
      title: messages.download,
      width: "110px",
      actions: true,
      value: () => "",
      cell: (file) =>
        file.mode.startsWith("-") ? (
          <a href={files.downloadUrl(file.path)} aria-label={messages.downloadOf(baseName(file.path))}>
            {messages.download}
          </a>
        ) : null,
    },
  ];
}

/**
 * Only regular files and directories can be opened. The agent does not open pipes or devices, or follow links that lead out of
 * the sandbox.
 */
function Entry({ file, open }: { file: SandboxFile; open: (name: string) => void }): ReactNode {
  const name = baseName(file.path);
  const isDirectory = file.mode.startsWith("d");
  if (!isDirectory && !file.mode.startsWith("-"))
    return (
      <span className="muted">
        <FileName name={name} />{" "}
        <span className="files-note">{file.mode.startsWith("l") ? messages.externalLink : messages.noFile}</span>
      </span>
    );
  return (
    <button type="button" className="link" onClick={() => open(name)}>
      <FileName name={name} />
      {isDirectory ? "/" : ""}
    </button>
  );
}
