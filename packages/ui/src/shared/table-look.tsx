import type { Key, ReactNode, Ref } from "react";
import type { Column, Order } from "./row-order.ts";
import { messages } from "./messages.ts";

export interface CellColumn<Row> extends Column<Row> {
  /** What to show; the plain value when absent. */
  readonly cell?: (row: Row) => ReactNode;
  /** A column of links and buttons: nothing to sort by, its title is only read aloud. */
  readonly actions?: boolean;
  /** Goes first where there is little room. State and name never do. */
  readonly isOptional?: boolean;
  /** Any CSS width. With it, columns keep their places while rows scroll by; give it to all but one. */
  readonly width?: string;
}

export const rowHeightPx = 39;

/** How a table is sorted until somebody chooses. */
export function firstOrder<Row>(columns: readonly CellColumn<Row>[]): Order {
  return { key: columns[0]?.key ?? "", descending: false };
}

export interface ShownRow<Row> {
  readonly key: Key;
  /** Its place among all rows of the table. */
  readonly index: number;
  readonly row: Row;
}

interface Props<Row> {
  readonly label: string;
  readonly columns: readonly CellColumn<Row>[];
  readonly order: Order;
  readonly setOrder: (order: Order) => void;
  /** Those in view, and how much room the others take above and below. */
  readonly shown: readonly ShownRow<Row>[];
  readonly beforePx: number;
  readonly afterPx: number;
  /** How many rows the table has. */
  readonly count: number;
  readonly table?: Ref<HTMLTableElement>;
  readonly measure?: (row: HTMLTableRowElement | null) => void;
}

/** What a table looks like, with the rows that are in view. */
export function TableLook<Row>({ label, columns, order, setOrder, ...props }: Props<Row>): ReactNode {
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
        <span aria-hidden>{isOrder ? (order.descending ? " ▾" : " ▴") : ""}</span>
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
