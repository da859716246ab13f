import type { Key, ReactNode, Ref } from "react";
import type { Column, Order } from "./row-order.ts";
import { messages } from "./messages.ts";

export interface CellColumn<Row> extends Column<Row> {
  /** Renders the cell. Defaults to the plain value. */
  readonly cell?: (row: Row) => ReactNode;
  /** Marks a column of links and buttons. It is not sortable, and its title is only exposed to screen readers. */
  readonly actions?: boolean;
  /** Whether the column is hidden on narrow screens. State and name columns are never optional. */
  readonly isOptional?: boolean;
  /** Any CSS width. Fixed widths keep columns from shifting while rows scroll. Set it on all columns but one. */
  readonly width?: string;
}

export const rowHeightPx = 39;

/** The default sort order, used until the user picks one. */
export function firstOrder<Row>(columns: readonly CellColumn<Row>[]): Order {
  return { key: columns[0]?.key ?? "", descending: false };
}

export interface ShownRow<Row> {
  readonly key: Key;
  /** The row's index among all rows of the table. */
  readonly index: number;
  readonly row: Row;
}

interface Props<Row> {
  readonly label: string;
  readonly columns: readonly CellColumn<Row>[];
  readonly order: Order;
  readonly setOrder: (order: Order) => void;
  /** The visible rows. `beforePx` and `afterPx` are the heights of the rows above and below them. */
  readonly shown: readonly ShownRow<Row>[];
  readonly beforePx: number;
  readonly afterPx: number;
  /** The total number of rows. */
  readonly count: number;
  readonly table?: Ref<HTMLTableElement>;
  readonly measure?: (row: HTMLTableRowElement | null) => void;
}

/** Renders a table with its visible rows. */
export function TableLayout<Row>({ label, columns, order, setOrder, ...props }: Props<Row>): ReactNode {
  const { shown, beforePx, afterPx, count, table, measure } = props;
  const isFixed = columns.some(({ width }) => width !== undefined);
  return (
    <div className="card">
      <table ref={table} className={isFixed ? "table sticky fixed" : "table sticky"} aria-label={label} aria-rowcount={count + 1}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Title key={column.key} column={column} order={order} setOrder={setOrder} />
            ))}
          </tr>
        </thead>
        <tbody>
          <Space heightPx={beforePx} columns={columns.length} />
          {shown.map(({ key, index, row }) => (
            <tr key={key} ref={measure} data-index={index} aria-rowindex={index + 2}>
              {columns.map((column) => (
                <td key={column.key} className={classOf(column)}>
                  {column.cell ? column.cell(row) : column.value(row)}
                </td>
              ))}
            </tr>
          ))}
          <Space heightPx={afterPx} columns={columns.length} />
          {count === 0 && (
            <tr>
              <td className="empty" colSpan={columns.length}>
                {messages.nothingFound}
              </td>
            </tr>
          )}
        </tbody>
      </table>
    </div>
  );
}

function Title<Row>({
  column,
  order,
  setOrder,
}: { column: CellColumn<Row> } & Pick<Props<Row>, "order" | "setOrder">): ReactNode {
  const { key, title, actions, width } = column;
  const style = width === undefined ? undefined : { width };
  if (actions) return <th className={classOf(column)} style={style} aria-label={title} />;
  const isOrder = order.key === key;
  return (
    <th className={classOf(column)} style={style} aria-sort={isOrder ? (order.descending ? "descending" : "ascending") : "none"}>
      <button type="button" onClick={() => setOrder({ key, descending: isOrder && !order.descending })}>
        {title}
        <span aria-hidden>{isOrder ? (order.descending ? "\u00a0▾" : "\u00a0▴") : ""}</span>
      </button>
    </th>
  );
}

function classOf<Row>({ numeric, isOptional, actions }: CellColumn<Row>): string {
  return [(numeric || actions) && "num keep", isOptional && "opt"].filter(Boolean).join(" ");
}

function Space({ heightPx, columns }: { heightPx: number; columns: number }): ReactNode {
  if (heightPx <= 0) return null;
  return (
    <tr className="space" aria-hidden>
      <td colSpan={columns} style={{ height: heightPx }} />
    </tr>
  );
}
