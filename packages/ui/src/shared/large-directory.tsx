import { useDebouncedValue } from "@mantine/hooks";
import { useQueries } from "@tanstack/react-query";
import { useVirtualizer } from "@tanstack/react-virtual";
import { type ReactNode, type RefObject, useLayoutEffect, useRef, useState } from "react";
import type { CellColumn } from "./table-layout.tsx";
import { messages } from "./file-messages.ts";
import { numberText } from "./language.ts";
import { SearchBox } from "./search-box.tsx";
import type { SandboxFile, SandboxFiles } from "./sandbox.ts";

interface Props {
  readonly files: SandboxFiles;
  readonly path: string;
  /** The initial number of entries. */
  readonly total: number;
  readonly columns: readonly CellColumn<SandboxFile>[];
  /** Renders the error of a failed refetch. The displayed data was current at `shownSinceMs`. */
  readonly problem: (error: Error | null, shownSinceMs: number) => ReactNode;
}

const rowHeightPx = 36;
const rowsPerPage = 200;
const pollMs = 3000;
/**
 * The maximum number of rows, because browsers limit an element's height to about 17 million pixels. Further entries can be found
 * by searching for their name.
 */
const maxRows = 400_000;

/**
 * Lists a directory of any size, sorted by name. Only the visible rows are fetched from the agent, and they are polled while they
 * stay visible.
 */
export function LargeDirectory({ files, path, total: firstTotal, columns, problem }: Props): ReactNode {
  const [typed, setTyped] = useState("");
  const [contains] = useDebouncedValue(typed.trim(), 250);
  const [total, setTotal] = useState(firstTotal);
  const scroller = useRef<HTMLDivElement>(null);
  const virtual = useVirtualizer({
    count: Math.min(total, maxRows),
    getScrollElement: () => scroller.current,
    estimateSize: () => rowHeightPx,
    overscan: 20,
  });
  const items = virtual.getVirtualItems();
  const firstPage = Math.floor((items[0]?.index ?? 0) / rowsPerPage);
  const lastPage = Math.floor((items.at(-1)?.index ?? 0) / rowsPerPage);
  const pages = useQueries({
    queries: Array.from({ length: lastPage - firstPage + 1 }, (_, i) => ({
      queryKey: ["files", files.downloadUrl(path), contains, firstPage + i],
      queryFn: ({ signal }: { signal: AbortSignal }) =>
        files.browse(path, { offset: (firstPage + i) * rowsPerPage, limit: rowsPerPage, contains }, signal),
      refetchInterval: pollMs,
      gcTime: 30_000,
    })),
  });
  const newest = pages.reduce((best, page) => (page.dataUpdatedAt > best.dataUpdatedAt ? page : best), pages[0]!);
  const known = newest.data?.total;
  if (known !== undefined && known !== total) setTotal(known);
  const rowAt = (index: number): SandboxFile | undefined =>
    pages[Math.floor(index / rowsPerPage) - firstPage]?.data?.entries[index % rowsPerPage];
  useScrollAnchor(
    scroller,
    firstPage * rowsPerPage,
    pages.flatMap((page) => page.data?.entries ?? []),
  );
  const error = pages.find((page) => page.error)?.error ?? null;
  return (
    <div data-old={error !== null}>
      {problem(error, newest.dataUpdatedAt)}
      <div className="bar">
        <SearchBox
          label={messages.findLabel}
          value={typed}
          change={(text) => {
            setTyped(text);
            scroller.current?.scrollTo({ top: 0 });
          }}
        />
        <span className="muted" role="status">
          {contains === "" ? messages.entries(numberText(total)) : messages.found(numberText(total))}
          {total > maxRows ? messages.firstShown(numberText(maxRows)) : ""}
        </span>
      </div>
      <div ref={scroller} className="card files-long">
        <table className="table sticky fixed" aria-label={messages.files} aria-rowcount={total + 1}>
          <thead>
            <tr>
              {columns.map(({ title, actions, width, ...column }) => (
                <th
                  key={column.key}
                  className={classOf(column)}
                  style={width === undefined ? undefined : { width }}
                  aria-label={title}
                >
                  {actions ? "" : title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            <Space heightPx={items[0]?.start ?? 0} columns={columns.length} />
            {items.map(({ index }) => (
              <Row key={index} index={index} file={rowAt(index)} columns={columns} />
            ))}
            <Space heightPx={virtual.getTotalSize() - (items.at(-1)?.end ?? 0)} columns={columns.length} />
          </tbody>
        </table>
      </div>
    </div>
  );
}

/** An entry, or a placeholder until the agent responds. */
function Row({ index, file, columns }: { index: number; file: SandboxFile | undefined } & Pick<Props, "columns">): ReactNode {
  return (
    <tr style={{ height: rowHeightPx }} aria-rowindex={index + 2}>
      {columns.map((column) => (
        <td key={column.key} className={classOf(column)}>
          {file ? (column.cell?.(file) ?? column.value(file)) : column.key === "name" ? "…" : ""}
        </td>
      ))}
    </tr>
  );
}

function classOf({ numeric, isOptional }: Pick<CellColumn<SandboxFile>, "numeric" | "isOptional">): string {
  return [numeric && "num", isOptional && "opt"].filter(Boolean).join(" ");
}

function Space({ heightPx, columns }: { heightPx: number; columns: number }): ReactNode {
  if (heightPx <= 0) return null;
  return (
    <tr className="space" aria-hidden>
      <td colSpan={columns} style={{ height: heightPx }} />
    </tr>
  );
}

/**
 * Keeps the same entries in view when entries above them are added or removed. A list that is scrolled to the top stays there.
 */
function useScrollAnchor(scroller: RefObject<HTMLDivElement | null>, firstIndex: number, loaded: readonly SandboxFile[]): void {
  const anchor = useRef<{ readonly index: number; readonly path: string } | undefined>(undefined);
  useLayoutEffect(() => {
    const element = scroller.current;
    if (!element) return;
    const topIndex = (): number => Math.floor(element.scrollTop / rowHeightPx);
    const before = anchor.current;
    if (before && element.scrollTop > 0 && before.index === topIndex()) {
      const now = loaded.findIndex((file) => file.path === before.path);
      const moved = now === -1 ? 0 : firstIndex + now - before.index;
      if (moved !== 0) element.scrollTop += moved * rowHeightPx;
    }
    const top = loaded[topIndex() - firstIndex];
    anchor.current = top && { index: topIndex(), path: top.path };
  });
}
