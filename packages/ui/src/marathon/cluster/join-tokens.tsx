import type { JoinTokenInfo, MachineRole } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { useAction } from "../use-action.ts";
import { Choice, ConfirmRemoval, ShownOnce } from "./dialogs.tsx";
import { messages } from "./messages.ts";
import { cluster, joinTokens } from "./queries.ts";
import { Expiry, Section } from "./section.tsx";

export function JoinTokens(): ReactNode {
  const query = useQuery(joinTokens);
  const [isCreating, setCreating] = useState(false);
  const [revoked, revoke] = useState<JoinTokenInfo>();
  const action = <Button onClick={() => setCreating(true)}>{messages.createToken}</Button>;
  return (
    <>
      <Section title={messages.joinTokens} action={action} query={query}>
        {(rows) => (
          <DataTable
            label={messages.joinTokens}
            rows={rows}
            columns={columns(revoke, query.dataUpdatedAt)}
            rowKey={({ id }) => id}
            empty={messages.noToken}
          />
        )}
      </Section>
      {isCreating && <CreateToken close={() => setCreating(false)} />}
      {revoked && (
        <ConfirmRemoval
          title={messages.revokeTitle(revoked.id)}
          confirm={messages.revoke}
          send={() => cluster.revokeJoinToken(revoked.id)}
          close={() => revoke(undefined)}
        >
          <p>{messages.revokePlan}</p>
        </ConfirmRemoval>
      )}
    </>
  );
}

function columns(revoke: (token: JoinTokenInfo) => void, nowMs: number): CellColumn<JoinTokenInfo>[] {
  return [
    { key: "id", title: messages.token, value: ({ id }) => id, cell: ({ id }) => <span className="mono">{id}</span> },
    { key: "role", title: messages.role, value: ({ role }) => messages.machineRoles[role] },
    {
      key: "expiry",
      title: messages.expiry,
      value: ({ expiresAtMs }) => expiresAtMs,
      cell: ({ expiresAtMs }) => <Expiry atMs={expiresAtMs} nowMs={nowMs} />,
    },
    { key: "creator", title: messages.createdBy, isOptional: true, value: ({ createdBy }) => createdBy },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: (token) => (
        <Button isSmall look="quiet" aria-label={messages.revokeOf(token.id)} onClick={() => revoke(token)}>
          {messages.revoke}
        </Button>
      ),
    },
  ];
}

/** The choices of a token's lifetime, by seconds. */
const lifetimes = { "3600": messages.hours(1), "86400": messages.days(1), "604800": messages.days(7) };

function CreateToken({ close }: { close: () => void }): ReactNode {
  const [role, setRole] = useState<MachineRole>("agent");
  const [lifetime, setLifetime] = useState<keyof typeof lifetimes>("86400");
  const [token, setToken] = useState<string>();
  const create = useAction(async () =>
    setToken((await cluster.createJoinToken({ role, lifetimeSeconds: Number(lifetime) })).token),
  );
  if (token !== undefined)
    return (
      <ShownOnce
        title={messages.tokenCreated}
        label={messages.runOnMachine}
        value={`sudo mesolite join ${token}`}
        close={close}
      />
    );
  return (
    <PlanDialog
      title={messages.createToken}
      confirm={messages.createIt}
      isPending={create.isPending}
      error={create.error}
      run={() => create.run(false)}
      close={close}
    >
      <div className="form">
        <Choice
          label={messages.role}
          options={messages.machineRoles}
          value={role}
          change={setRole}
          hint={messages.tokenHints[role]}
        />
        <Choice label={messages.validFor} options={lifetimes} value={lifetime} change={setLifetime} />
      </div>
    </PlanDialog>
  );
}
