import { TextInput } from "@mantine/core";
import type { UsageReport, UsageRow } from "@mesolite/api";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Chips } from "../../shared/chips.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Mantine } from "../../shared/mantine.tsx";
import { messages as shared } from "../../shared/messages.ts";
import { Problem } from "../../shared/problem.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { master } from "../client.ts";
import { messages as common } from "../messages.ts";
import { usageMessages as messages } from "../messages/usage.ts";
import { useMissingPermission } from "../permissions.tsx";
import type { Amount } from "./bars.ts";
import { hoursText, utcText } from "./format.ts";
import { HistoryChart } from "./history-chart.tsx";
import { currentMonth, queryOf, useUsageSearch } from "./usage-search.ts";

const refetchIntervalMs = 60_000;

const periods = [
  { value: "24h", text: messages.lastHours(24) },
  { value: "", text: messages.lastDays(7) },
  ...[30, 90, 365].map((days) => ({ value: `${days}d`, text: messages.lastDays(days) })),
  { value: "dates", text: messages.dates },
];

/** Shows the CPU, memory and GPU hours of roles or frameworks in a period. */
export function UsagePage(): ReactNode {
  const { change, ...search } = useUsageSearch();
  const query = queryOf(search);
  const { data, error } = useQuery({
    queryKey: ["usage", query],
    queryFn: async ({ signal }) => ({ query, report: await master.usage(query, { signal }) }),
    placeholderData: keepPreviousData,
    refetchInterval: refetchIntervalMs,
  });
  return (
    <>
      <div className="bar">
        <h1>{shared.usage}</h1>
        {search.role !== "" && (
          <button type="button" className="chip" aria-pressed onClick={() => change({ role: "" })}>
            {messages.clearRole(search.role)}
          </button>
        )}
      </div>
      <Chips
        label={messages.period}
        chips={periods}
        value={search.period}
        choose={(period) => change(period === "dates" ? currentMonth(Date.now()) : { period, first: "", last: "" })}
      />
      {search.period === "dates" && (
        <Mantine>
          <div className="bar">
            {(["first", "last"] as const).map((end) => (
              <TextInput
                key={end}
                type="date"
                label={end === "first" ? messages.firstDay : messages.lastDay}
                defaultValue={search[end]}
                onChange={(event) => change({ [end]: event.currentTarget.value })}
              />
            ))}
          </div>
        </Mantine>
      )}
      <Problem error={error} what={messages.usageNotLoaded} />
      {data ? (
        <Report report={data.report} query={data.query} change={change} />
      ) : (
        !error && <div className="empty">{common.loading}</div>
      )}
    </>
  );
}

interface ReportProps {
  readonly report: UsageReport;
  readonly query: ReturnType<typeof queryOf>;
  readonly change: ReturnType<typeof useUsageSearch>["change"];
}

function Report({ report, query, change }: ReportProps): ReactNode {
  const { sinceMs, untilMs, recordedSinceMs = 0, total, rows } = report;
  const hidden = useMissingPermission(["view_roles"]);
  const [chosen, choose] = useState<Amount>("cpuHours");
  const amounts = (Object.keys(messages.hoursOf) as Amount[]).filter((one) => !one.startsWith("revocable") || total[one] > 0);
  const amount = amounts.includes(chosen) ? chosen : "cpuHours";
  const isByFramework = query.groupBy === "framework";
  const showRole = (role: string): void => change({ role, by: "framework" });
  return (
    <>
      <p className="hint">
        {messages.usageHint(utcText(sinceMs), utcText(untilMs))}{" "}
        {recordedSinceMs > sinceMs && messages.recordsBegin(utcText(recordedSinceMs))}
      </p>
      {rows.length > 0 && (
        <>
          <div className="usage-totals" role="group" aria-label={messages.resource}>
            {amounts.map((one) => (
              <button key={one} type="button" className="card pad" aria-pressed={one === amount} onClick={() => choose(one)}>
                <span className="muted">{messages.hoursOf[one]}</span>
                <b>{hoursText(total[one])}</b>
              </button>
            ))}
          </div>
          <HistoryChart report={report} amount={amount} step={query.step} />
        </>
      )}
      <Chips
        label={messages.groupBy}
        chips={[
          { value: "", text: messages.byRole },
          { value: "framework", text: messages.byFramework },
        ]}
        value={isByFramework ? "framework" : ""}
        choose={(by) => change({ by })}
      />
      <DataTable
        key={`${amount} ${query.groupBy}`}
        label={shared.usage}
        rows={rows}
        columns={[
          ...(isByFramework ? [frameworkColumn] : []),
          roleColumn(isByFramework, showRole),
          ...amounts.map((one) => amountColumn(one, one !== amount)),
        ]}
        rowKey={({ role, frameworkId }) => `${role ?? ""} ${frameworkId ?? ""}`}
        initialOrder={{ key: amount, descending: true }}
        empty={hidden ?? messages.noUsageInPeriod}
      />
    </>
  );
}

const frameworkColumn: CellColumn<UsageRow> = {
  key: "framework",
  title: common.framework,
  value: ({ frameworkName, frameworkId }) => (frameworkId ? `${frameworkName} ${frameworkId}` : messages.otherFrameworks),
  cell: ({ frameworkName, frameworkId }) =>
    frameworkId ? <span title={frameworkId}>{frameworkName || frameworkId}</span> : <i>{messages.otherFrameworks}</i>,
};

function roleColumn(isByFramework: boolean, showRole: (role: string) => void): CellColumn<UsageRow> {
  return {
    key: "role",
    title: common.role,
    ...(isByFramework && { width: "20%" }),
    value: ({ role }) => role ?? messages.otherRoles,
    cell: ({ role }) =>
      role === undefined ? (
        <i>{messages.otherRoles}</i>
      ) : (
        <button type="button" className="role-filter" onClick={() => showRole(role)}>
          {role}
        </button>
      ),
  };
}

function amountColumn(amount: Amount, isOptional: boolean): CellColumn<UsageRow> {
  return {
    key: amount,
    title: messages.hoursOf[amount],
    width: amount.startsWith("revocable") ? "170px" : "150px",
    numeric: true,
    isOptional,
    value: (row) => row[amount],
    cell: (row) => hoursText(row[amount]),
  };
}
