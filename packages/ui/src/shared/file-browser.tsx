import "./files.css";
import { useQuery } from "@tanstack/react-query";
import { Fragment, type ReactNode, useMemo } from "react";
import { Ago } from "./ago.tsx";
import { DataTable } from "./data-table.tsx";
import type { CellColumn } from "./table-look.tsx";
import { FileName } from "./file-name.tsx";
import { messages } from "./file-messages.ts";
import { bytes } from "./format.ts";
import { statusOf } from "./http.ts";
import { LogView } from "./log-view.tsx";
import { LongFolder } from "./long-folder.tsx";
import { baseName, type FolderPage, type SandboxFile, type SandboxFiles } from "./sandbox.ts";
import { SandboxProblem } from "./sandbox-problem.tsx";

interface Props {
  readonly files: SandboxFiles;
  readonly root: string;
  /** Below root, without a leading slash; "" is the sandbox itself. A path ending in a file shows the file. */
  readonly path: string;
  readonly open: (path: string) => void;
}

const listingPollMs = 3000;
/** A folder of up to so many entries is shown whole, and can be sorted by every column. */
const shortFolder = 1_000;

/** A sandbox's folders and files; a click on a file follows it. */
export function FileBrowser({ files, root, path, open }: Props): ReactNode {
  const full = path === "" ? root : `${root}/${path}`;
  const { data, error, dataUpdatedAt } = useQuery({
    queryKey: ["files", files.downloadUrl(full)],
    queryFn: ({ signal }) => look(files, full, signal),
    // What is a file stays one, and LogView reads it; of a long folder LongFolder asks for what is in view. A hidden tab asks nothing.
    refetchInterval: ({ state }) => (state.data && state.data.kind !== "folder" ? false : listingPollMs),
  });
  // LongFolder asks by itself, and tells by itself what went wrong.
  const ownError = data?.kind === "long" ? null : error;
  const problem = (cause: Error | null, shownSinceMs: number): ReactNode => (
    <SandboxProblem error={cause} isRoot={path === ""} shownSinceMs={shownSinceMs} openRoot={() => open("")} />
  );
  const cells = useMemo(() => columns(files, (name) => open(path === "" ? name : `${path}/${name}`)), [files, path, open]);
  return (
    <div className="files" data-old={ownError !== null}>
      <Steps path={path} open={open} />
      {problem(ownError, data ? dataUpdatedAt : 0)}
      {data?.kind === "file" && <LogView key={full} files={files} path={full} />}
      {data?.kind === "long" && (
        <LongFolder key={full} files={files} path={full} total={data.page.total} columns={cells} problem={problem} />
      )}
      {data?.kind === "folder" && (
        <DataTable
          label={messages.files}
          rows={data.page.entries}
          columns={cells}
          rowKey={(file) => file.path}
          empty={messages.emptyFolder}
        />
      )}
    </div>
  );
}

function Steps({ path, open }: Pick<Props, "path" | "open">): ReactNode {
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

type Look = { readonly kind: "file" } | { readonly kind: "folder" | "long"; readonly page: FolderPage };

async function look(files: SandboxFiles, path: string, signal: AbortSignal): Promise<Look> {
  let page: FolderPage;
  try {
    page = await files.browse(path, { offset: 0, limit: shortFolder, contains: "" }, signal);
  } catch (error) {
    if (statusOf(error) !== 404) throw error;
    // Agents of the original list no file, not even as itself.
    const isFile = await files.read(path, -1, 0, signal).catch(() => undefined);
    if (isFile) return { kind: "file" };
    throw error;
  }
  const [first] = page.entries;
  if (first?.path === path) return { kind: "file" };
  return { kind: page.total > page.entries.length ? "long" : "folder", page };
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

/** Only files and folders can be opened: an agent opens no pipe or device, and follows no link that leads out of the sandbox. */
function Entry({ file, open }: { file: SandboxFile; open: (name: string) => void }): ReactNode {
  const name = baseName(file.path);
  const isFolder = file.mode.startsWith("d");
  if (!isFolder && !file.mode.startsWith("-"))
    return (
      <span className="muted">
        <FileName name={name} />{" "}
        <span className="files-note">{file.mode.startsWith("l") ? messages.leadsOut : messages.noFile}</span>
      </span>
    );
  return (
    <button type="button" className="link" onClick={() => open(name)}>
      <FileName name={name} />
      {isFolder ? "/" : ""}
    </button>
  );
}
