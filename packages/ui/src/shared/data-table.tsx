import { useWindowVirtualizer } from "@tanstack/react-virtual";
import { type Key, type ReactNode, type RefObject, useLayoutEffect, useMemo, useRef, useState } from "react";
import { useKeys } from "./keys.ts";
import { numberText } from "./language.ts";
import { type Order, orderRows } from "./row-order.ts";
import { SearchBox } from "./search-box.tsx";
import { type CellColumn, TableLayout, firstOrder, rowHeightPx } from "./table-layout.tsx";
import { messages } from "./messages.ts";

interface Props<Row> {
  readonly rows: readonly Row[];
  readonly columns: readonly CellColumn<Row>[];
  readonly rowKey: (row: Row) => string;
  /** Shown instead of an empty table. */
  readonly empty: ReactNode;
  readonly initialOrder?: Order;
  readonly label: string;
  /** Whether the page filters the rows itself. Otherwise a long table gets its own search box. */
  readonly isFiltered?: boolean;
  /** Whether the rows already have a fixed order, as in a tree. */
  readonly isOrdered?: boolean;
  /** Whether this is the page's main list, which the arrow keys navigate. */
  readonly isMain?: boolean;
}

const unsorted: Order = { key: "", descending: false };
const maxKeyedRows = 5_000;
/** The number of rows at which a table gets a search box. */
const filterFromRows = 10;

/** A table with sortable columns that scrolls with the page and renders only the visible rows. */
export function DataTable<Row>(props: Props<Row>): ReactNode {
  const { rows, columns, empty, initialOrder, label, isFiltered } = props;
  const [filter, setFilter] = useState("");
  const [chosen, setOrder] = useState<Order>(initialOrder ?? firstOrder(columns));
  const order = props.isOrdered ? unsorted : chosen;
  const index = useMemo(() => orderRows(rows, columns, filter, order), [rows, columns, filter, order]);
  if (rows.length === 0) return <div className="card empty">{empty}</div>;
  return (
    <>
      {!isFiltered && (rows.length >= filterFromRows || filter !== "") && (
        <div className="bar">
          <SearchBox value={filter} change={setFilter} label={`${messages.search}: ${label}`} />
          <span className="muted" role="status">
            {messages.shownOf(numberText(index.length), numberText(rows.length))}
          </span>
        </div>
      )}
      <Rows {...props} index={index} order={order} setOrder={setOrder} />
    </>
  );
}

type RowsProps<Row> = Props<Row> & {
  readonly index: Int32Array;
  readonly order: Order;
  readonly setOrder: (order: Order) => void;
};

function Rows<Row>({ rows, index, columns, rowKey, label, isMain, order, setOrder }: RowsProps<Row>): ReactNode {
  const table = useRef<HTMLTableElement>(null);
  const topPx = useTop(table);
  const virtual = useWindowVirtualizer({
    count: index.length,
    estimateSize: () => rowHeightPx,
    overscan: 12,
    // Render the first rows immediately, before the table has been measured.
    initialRect: { width: window.innerWidth, height: window.innerHeight },
    initialOffset: () => window.scrollY,
    scrollMargin: topPx + rowHeightPx,
    scrollPaddingStart: 1.5 * rowHeightPx, // The sticky header can have two lines.
    // Use indices as keys in very large tables. The virtualizer computes the keys of all rows at once. With that many rows,
    // computing real keys costs more than the few extra re-renders that index keys cause.
    getItemKey: (at) => (index.length > maxKeyedRows ? at : rowKey(rows[index[at] ?? -1] as Row)),
  });
  const items = virtual.getVirtualItems();
  const startPx = topPx + rowHeightPx;
  return (
    <>
      {isMain && <ArrowKeys table={table} count={index.length} reveal={(at) => virtual.scrollToIndex(at)} />}
      <TableLayout
        label={label}
        columns={columns}
        order={order}
        setOrder={setOrder}
        count={index.length}
        shown={items.flatMap((item) => {
          const row = rows[index[item.index] ?? -1];
          return row === undefined ? [] : [{ key: item.key as Key, index: item.index, row }];
        })}
        beforePx={Math.max(0, (items[0]?.start ?? startPx) - startPx)}
        afterPx={virtual.getTotalSize() - (items.at(-1)?.end ?? startPx) + startPx}
        table={table}
        measure={virtual.measureElement}
      />
    </>
  );
}

/** Tracks a table's offset from the top of the document, which changes as the content above it appears, disappears or grows. */
function useTop(table: RefObject<HTMLElement | null>): number {
  const [topPx, setTopPx] = useState(0);
  useLayoutEffect(() => {
    const element = table.current;
    if (element) setTopPx(Math.round(element.getBoundingClientRect().top + window.scrollY));
  });
  return topPx;
}

interface ArrowProps {
  readonly table: RefObject<HTMLElement | null>;
  readonly count: number;
  readonly reveal: (index: number) => void;
}

/** Lets the arrow keys move the focus between the links of adjacent rows. */
function ArrowKeys({ table, count, reveal }: ArrowProps): null {
  const move = (step: number): void => {
    const row = document.activeElement?.closest("tr[data-index]");
    const at = row && table.current?.contains(row) ? Number(row.getAttribute("data-index")) + step : 0;
    if (at < 0 || at >= count) return;
    reveal(at);
    focusRow(table, at, 5);
  };
  useKeys([
    { keys: "ArrowDown", what: messages.keyUpDown, run: () => move(1) },
    { keys: "ArrowUp", what: messages.keyUpDown, run: () => move(-1) },
  ]);
  return null;
}

/** Retries for a few frames, because a row that was out of view is only rendered after the page has scrolled to it. */
function focusRow(table: RefObject<HTMLElement | null>, index: number, frames: number): void {
  const link = table.current?.querySelector<HTMLElement>(`tr[data-index="${index}"] :is(a, button)`);
  if (link) link.focus({ preventScroll: true });
  else if (frames > 0) requestAnimationFrame(() => focusRow(table, index, frames - 1));
}
