import type { Setting, SettingsChange } from "@mesolite/api";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Banner, MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { Chips } from "../../shared/chips.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Problem } from "../../shared/problem.tsx";
import { SearchBox } from "../../shared/search-box.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { cluster, listPollMs } from "../cluster/queries.ts";
import { Section } from "../cluster/section.tsx";
import { messages } from "./messages.ts";
import { SettingDialog, type SettingRow } from "./setting-dialog.tsx";

const changesPollMs = 2_000;
const tones = { applying: "busy", rollingBack: "wait", applied: "ok", rolledBack: "bad" } as const;
const wrapped = { whiteSpace: "normal", overflowWrap: "anywhere" } as const;

interface Opened {
  readonly row: SettingRow;
  readonly isReset: boolean;
}

/** The settings of a cluster from `mesolite init`, for administrators. */
export function SettingsPage(): ReactNode {
  const changes = useQuery({
    queryKey: ["cluster", "settings-changes"],
    queryFn: async ({ signal }) => (await cluster.call("GET /settings/changes", { signal })).changes,
    refetchInterval: changesPollMs,
  });
  const { data, error, dataUpdatedAt } = useQuery({
    // The list contacts every machine, so it is polled slowly, and requested again when a change has been applied.
    queryKey: ["cluster", "settings", changes.data?.find(({ state }) => state === "applied")?.id],
    queryFn: ({ signal }) => cluster.call("GET /settings", { query: { all: true }, signal }),
    refetchInterval: listPollMs,
    placeholderData: keepPreviousData,
  });
  const [search, setSearch] = useState("");
  const [filter, setFilter] = useState<"changed" | "all">("changed");
  const [opened, open] = useState<Opened>();
  const [notes, showNotes] = useState<readonly string[]>([]);
  const needle = search.trim().toLowerCase();
  const all = data?.settings.filter(({ key, help }) => `${key} ${help}`.toLowerCase().includes(needle)).flatMap(rowsOf) ?? [];
  const changed = all.filter(({ value }) => value !== undefined);
  const [latest] = changes.data ?? [];
  const find = (text: string): void => {
    setSearch(text);
    setFilter(text === "" ? "changed" : "all");
  };
  const chips = [
    { value: "changed", text: messages.changedSettings, count: changed.length },
    { value: "all", text: messages.allSettings, count: all.length },
  ] as const;
  return (
    <>
      <div className="bar">
        <h1>{messages.settingsTitle}</h1>
        <Chips label={messages.settingsTitle} chips={chips} value={filter} choose={setFilter} />
        <SearchBox className="push" label={messages.searchSettings} value={search} change={find} />
      </div>
      <Problem error={error} what={messages.requestFailed} />
      {notes.map((note) => (
        <Banner key={note}>{note}</Banner>
      ))}
      {latest && latest.state !== "applied" && (
        <Banner isBad={latest.state !== "applying"}>
          <div style={wrapped}>
            <code className="mono">{latest.summary}</code>
            <ChangeState change={latest} />
          </div>
        </Banner>
      )}
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          {data.unknown.length > 0 && <Banner>{messages.flagsUnknown(namesOf(data.unknown))}</Banner>}
          <DataTable
            label={messages.settingsTitle}
            rows={filter === "all" ? all : changed}
            columns={settingColumns(open)}
            rowKey={({ setting, machine = "" }) => `${setting.key} ${machine}`}
            empty={needle === "" ? messages.onlyDefaults : messages.nothingFound}
          />
        </MaybeStale>
      )}
      {data && (
        <Section title={messages.recentChanges} query={changes}>
          {(rows) => (
            <DataTable
              label={messages.recentChanges}
              rows={rows}
              columns={changeColumns}
              initialOrder={{ key: "time", descending: true }}
              rowKey={({ id }) => String(id)}
              empty={messages.noSettingsChange}
            />
          )}
        </Section>
      )}
      {opened && <SettingDialog {...opened} showNotes={showNotes} close={() => open(undefined)} />}
    </>
  );
}

function rowsOf(setting: Setting): SettingRow[] {
  return [
    { setting, value: setting.value, isHidden: setting.isHidden },
    ...setting.overrides.map((one) => ({ setting, ...one })),
  ];
}

function namesOf(machines: SettingsChange["skipped"]): string {
  return machines.map(({ machine }) => machine).join(", ");
}

function settingColumns(open: (opened: Opened) => void): CellColumn<SettingRow>[] {
  const valueOf = ({ setting, value, isHidden }: SettingRow): string =>
    isHidden ? messages.hiddenValue : (value ?? setting.default ?? "");
  const button = (row: SettingRow, isReset: boolean, text: string): ReactNode => (
    <Button
      isSmall
      look="quiet"
      aria-label={messages.settingAction(text, row.setting.key, row.machine)}
      onClick={() => open({ row, isReset })}
    >
      {text}
    </Button>
  );
  return [
    {
      key: "key",
      title: messages.setting,
      value: ({ setting }) => setting.key,
      cell: ({ setting }) => (
        <b title={setting.help} style={wrapped}>
          {setting.key}
        </b>
      ),
    },
    {
      key: "value",
      title: messages.settingValue,
      value: valueOf,
      cell: (row) => (
        <span className={row.value === undefined || row.isHidden ? "muted" : "mono"} style={wrapped}>
          {valueOf(row)}
        </span>
      ),
    },
    {
      key: "machine",
      title: messages.appliesTo,
      value: ({ machine, value }) => machine ?? (value === undefined ? messages.defaultValue : messages.wholeCluster),
    },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: (row) => (
        <>
          {row.setting.scope !== "none" && button(row, false, messages.editSetting)}
          {row.value !== undefined && button(row, true, messages.resetSetting)}
        </>
      ),
    },
  ];
}

const changeColumns: CellColumn<SettingsChange>[] = [
  {
    key: "summary",
    title: messages.settingsChange,
    value: ({ summary }) => summary,
    cell: ({ summary }) => (
      <span className="mono" style={wrapped}>
        {summary}
      </span>
    ),
  },
  { key: "state", title: messages.changeResult, value: ({ state }) => state, cell: (change) => <ChangeState change={change} /> },
  { key: "by", title: messages.user, isOptional: true, value: ({ by }) => by },
  {
    key: "time",
    title: messages.changedAt,
    isOptional: true,
    value: ({ atMs }) => atMs,
    cell: ({ atMs }) => <Ago atMs={atMs} />,
  },
];

function ChangeState({ change: { state, machine, remaining, skipped, error } }: { change: SettingsChange }): ReactNode {
  return (
    <div style={wrapped}>
      <StateLabel tone={tones[state]}>{messages.changeStates[state]}</StateLabel>{" "}
      {machine !== undefined && messages.changeProgress(machine, remaining)}
      <div>{error ?? (skipped.length > 0 && messages.skippedMachines(namesOf(skipped)))}</div>
    </div>
  );
}
