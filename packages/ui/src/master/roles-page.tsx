import { NumberInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import { Button } from "../shared/button.tsx";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { master } from "./client.ts";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import { Problem } from "../shared/problem.tsx";
import { Name } from "../shared/name.tsx";
import { useRequest } from "../shared/use-request.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { amountText, kindLabels } from "./meters.tsx";
import { sendCalls } from "./operator-call.ts";
import { type Permission, useMissingPermission } from "./permissions.tsx";
import { messages } from "./messages.ts";
import { roleCalls, type RoleShare, type Scalars } from "./role-calls.ts";
import { RoleExplained } from "./role-explained.tsx";

/** The parts of the master's GET /roles that the page shows. */
interface Role {
  readonly name: string;
  readonly weight: number;
  /** Absent if the user lacks permission to view it. */
  readonly quota?: { readonly guarantee: Scalars; readonly limit: Scalars; readonly consumed: Scalars };
  /** The permissions that the user lacks for changing this role. Absent if none are missing. */
  readonly lacks?: readonly Permission[];
  readonly allocated: Scalars;
  readonly frameworks: readonly string[];
}

/** Lists the roles with their weights, quotas and allocations. */
export function RolesPage(): ReactNode {
  const { data, error } = useRoles();
  const [edited, setEdited] = useState<Role>();
  const [explained, setExplained] = useState<string>();
  const hidden = useMissingPermission(["view_roles"]);
  return (
    <>
      <div className="bar">
        <h1>{messages.roles}</h1>
      </div>
      <Problem error={error} />
      {explained !== undefined && <RoleExplained role={explained} close={() => setExplained(undefined)} />}
      {data && (
        <DataTable
          label={messages.roles}
          rows={data.roles}
          columns={columnsWith(setEdited, setExplained)}
          rowKey={({ name }) => name}
          empty={hidden ?? messages.noRoles}
          isMain
        />
      )}
      {edited && <EditRole key={edited.name} role={edited} close={() => setEdited(undefined)} />}
    </>
  );
}

/**
 * The debounce delay for refetching the roles after a cluster change. Refetching is expensive, because the master recomputes the
 * totals of all roles for each request.
 */
const refetchDelayMs = 2_000;

function fetchRoles(signal?: AbortSignal): Promise<{ readonly roles: readonly Role[] }> {
  return master.connection.get("/roles", { signal });
}

function useRoles() {
  const { cluster } = useCluster();
  const { agents, frameworks, roles } = cluster.revisions;
  const query = useQuery({ queryKey: ["roles"], queryFn: ({ signal }) => fetchRoles(signal) });
  const { refetch } = query;
  useEffect(() => {
    const timer = setTimeout(() => void refetch(), refetchDelayMs / 4);
    return () => clearTimeout(timer);
  }, [roles, refetch]);
  useEffect(() => {
    const timer = setTimeout(() => void refetch(), refetchDelayMs);
    return () => clearTimeout(timer);
  }, [agents, frameworks, refetch]);
  return query;
}

const quotaKinds = ["cpus", "mem", "disk", "gpus"] as const;

/** Formats resources as "4 CPU, 8 GiB". */
function scalarsText(scalars: Scalars): string {
  const parts = quotaKinds.flatMap((kind) => {
    const amount = scalars[kind];
    if (amount === undefined) return [];
    return [kind === "mem" ? amountText(kind, amount) : `${amountText(kind, amount)} ${kindLabels[kind]}`];
  });
  return parts.length === 0 ? messages.none : parts.join(", ");
}

function positive(scalars: Scalars): Scalars {
  return Object.fromEntries(Object.entries(scalars).filter(([, amount]) => amount > 0));
}

function columnsWith(edit: (role: Role) => void, explain: (role: string) => void): readonly CellColumn<Role>[] {
  return [
    {
      key: "name",
      title: messages.role,
      value: ({ name }) => name,
      cell: ({ name }) => (
        <b>
          <Name text={name} />
        </b>
      ),
    },
    { key: "weight", title: messages.weight, width: "72px", numeric: true, value: ({ weight }) => weight },
    {
      key: "frameworks",
      title: messages.frameworks,
      width: "104px",
      numeric: true,
      isOptional: true,
      value: (role) => role.frameworks.length,
    },
    {
      key: "allocated",
      title: messages.allocated,
      width: "19%",
      value: ({ allocated }) => allocated["cpus"] ?? 0,
      cell: ({ allocated }) => scalarsText(positive(allocated)),
    },
    {
      key: "guarantee",
      title: messages.guarantee,
      width: "14%",
      isOptional: true,
      value: ({ quota }) => quota?.guarantee["cpus"] ?? 0,
      cell: ({ quota }) => quota && <span className="muted">{scalarsText(quota.guarantee)}</span>,
    },
    {
      key: "limit",
      title: messages.limit,
      width: "14%",
      isOptional: true,
      value: ({ quota }) => quota?.limit["cpus"] ?? 0,
      cell: ({ quota }) => quota && <span className="muted">{scalarsText(quota.limit)}</span>,
    },
    {
      key: "explain",
      title: messages.explainRole,
      width: "96px",
      actions: true,
      isOptional: true,
      value: () => "",
      cell: ({ name }) => (
        <Button isSmall onClick={() => explain(name)} aria-label={`${messages.explainRole}: ${name}`}>
          {messages.explainRole}
        </Button>
      ),
    },
    {
      key: "edit",
      title: messages.edit,
      width: "96px",
      actions: true,
      value: () => "",
      cell: (role) => {
        const { lacks = [], name } = role;
        const lack = lacks.length > 1 ? messages.needsPermission(lacks.join(", ")) : undefined;
        return (
          <Button isSmall disabled={!!lack} title={lack} onClick={() => edit(role)} aria-label={`${messages.edit}: ${name}`}>
            {messages.edit}
          </Button>
        );
      },
    },
  ];
}

type Typed = Readonly<Record<string, number | string>>;

const noQuota = { guarantee: {}, limit: {} };

/** The master does not list a role that has only defaults. */
function shareOf({ weight = 1, quota }: Partial<Role> = {}): RoleShare {
  const { guarantee, limit } = quota ?? noQuota;
  return { weight, guarantee, limit };
}

function EditRole({ role, close }: { role: Role; close: () => void }): ReactNode {
  const { name, weight, quota = noQuota, lacks = [] } = role;
  const [newWeight, setWeight] = useState<number | string>(weight);
  const [guarantee, setGuarantee] = useState<Typed>(quota.guarantee);
  const [limit, setLimit] = useState<Typed>(quota.limit);
  const [force, setForce] = useState(false);
  const { run, isPending, error } = useRequest(async () => {
    const latest = (await fetchRoles()).roles.find((one) => one.name === name);
    const edited = { weight: Number(newWeight), guarantee: scalarsOf(guarantee), limit: scalarsOf(limit) };
    await sendCalls(roleCalls(name, shareOf(role), edited, shareOf(latest), force));
  }, close);
  // A user who cannot view the quota must not replace it either.
  const quotaPermission = role.quota ? lacks.find((permission) => permission === "update_quotas") : "get_quotas";
  const mayHaveQuota = !name.includes("/");
  return (
    <PlanDialog
      title={messages.editRole(name)}
      confirm={messages.save}
      isPending={isPending}
      error={error}
      run={run}
      close={close}
    >
      <div className="form">
        <NumberInput
          label={messages.weight}
          description={lacks.includes("update_weights") ? messages.needsPermission("update_weights") : messages.weightHint}
          disabled={lacks.includes("update_weights")}
          allowNegative={false}
          value={newWeight}
          onChange={setWeight}
        />
        {quotaPermission !== undefined ? (
          <p className="muted">{messages.needsPermission(quotaPermission)}</p>
        ) : mayHaveQuota ? (
          <>
            <p className="muted">{messages.quotaHint}</p>
            <div className="quota">
              <span />
              <b>{messages.guarantee}</b>
              <b>{messages.limit}</b>
              {quotaKinds.map((kind) => (
                <QuotaRow
                  key={kind}
                  text={kind === "mem" || kind === "disk" ? `${kindLabels[kind]}, ${messages.megabytes}` : kindLabels[kind]}
                  guarantee={guarantee[kind] ?? ""}
                  limit={limit[kind] ?? ""}
                  changeGuarantee={(value) => setGuarantee({ ...guarantee, [kind]: value })}
                  changeLimit={(value) => setLimit({ ...limit, [kind]: value })}
                />
              ))}
            </div>
            <label className="check">
              <input type="checkbox" checked={force} onChange={(event) => setForce(event.currentTarget.checked)} />
              {messages.forceQuota}
            </label>
          </>
        ) : (
          <p className="muted">{messages.noQuotaBelow}</p>
        )}
      </div>
    </PlanDialog>
  );
}

interface QuotaRowProps {
  readonly text: string;
  readonly guarantee: number | string;
  readonly limit: number | string;
  readonly changeGuarantee: (value: number | string) => void;
  readonly changeLimit: (value: number | string) => void;
}

function QuotaRow({ text, guarantee, limit, changeGuarantee, changeLimit }: QuotaRowProps): ReactNode {
  return (
    <>
      <span>{text}</span>
      <NumberInput aria-label={`${text}, ${messages.guarantee}`} min={0} value={guarantee} onChange={changeGuarantee} />
      <NumberInput aria-label={`${text}, ${messages.limit}`} min={0} value={limit} onChange={changeLimit} />
    </>
  );
}

/** Empty fields are omitted. The input gives a number such as 0.50 as text. */
function scalarsOf(typed: Typed): Scalars {
  return Object.fromEntries(Object.entries(typed).flatMap(([kind, value]) => (value === "" ? [] : [[kind, Number(value)]])));
}
