import type { User } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { requireTeams } from "../teams/require-teams.ts";
import { useAction } from "../use-action.ts";
import { Choice, ConfirmRemoval, ShownOnce } from "./dialogs.tsx";
import { messages } from "./messages.ts";
import { channelList, cluster, tokenList, users } from "./queries.ts";
import { AccountName, ResumeAfterRebuild } from "./resume.tsx";
import { Section } from "./section.tsx";
import { TextField, wordsOf } from "./text-field.tsx";

/** @param self the name of the user who is logged in */
export function Users({ self }: { self: string }): ReactNode {
  const query = useQuery(users);
  const [isAdding, setAdding] = useState(false);
  const [removed, remove] = useState<string>();
  const action = <Button onClick={() => setAdding(true)}>{messages.addUser}</Button>;
  return (
    <>
      <ResumeAfterRebuild />
      <Section title={messages.users} action={action} query={query}>
        {(rows) => (
          <DataTable
            label={messages.users}
            rows={rows}
            columns={columns(remove)}
            rowKey={({ name }) => name}
            empty={messages.noUser}
          />
        )}
      </Section>
      {isAdding && <AddUser close={() => setAdding(false)} />}
      {removed !== undefined && (
        <ConfirmRemoval
          title={messages.removeUserTitle(removed)}
          confirm={messages.removeUser}
          send={() => cluster.removeUser(removed)}
          close={() => remove(undefined)}
        >
          <p>{messages.removeUserPlan}</p>
          <Leftovers name={removed} all={query.data ?? []} />
          {removed === self && <p className="bad">{messages.removesSelf}</p>}
        </ConfirmRemoval>
      )}
    </>
  );
}

/** What a removal takes with it, and what it leaves for the administrator to decide. */
function Leftovers({ name, all }: { name: string; all: readonly User[] }): ReactNode {
  const createdIn = (list: readonly Pick<User, "name" | "createdBy">[] = []): string =>
    list.flatMap((one) => (one.createdBy === name ? [one.name] : [])).join(", ");
  const tokens = createdIn(useQuery(tokenList).data?.tokens);
  const channels = createdIn(useQuery(channelList).data?.channels);
  const added = createdIn(all);
  return (
    <>
      {tokens && <p>{messages.revokesTokens(tokens)}</p>}
      {channels && <p className="bad">{messages.leavesChannels(channels)}</p>}
      {added && <p className="bad">{messages.leavesUsers(added)}</p>}
      {all.some((user) => user.name === name && user.role === "admin") && <p>{messages.mayHaveKeys}</p>}
    </>
  );
}

function columns(remove: (name: string) => void): CellColumn<User>[] {
  return [
    {
      key: "name",
      title: messages.user,
      value: ({ name }) => name,
      cell: ({ name, suspension }) => <AccountName name={name} suspension={suspension} />,
    },
    { key: "role", title: messages.role, value: ({ role }) => messages.userRoles[role] },
    { key: "groups", title: messages.userGroups, isOptional: true, value: ({ groups }) => groups.join(", ") },
    { key: "runAs", title: messages.runAs, isOptional: true, value: ({ runAs }) => runAs.join(", ") },
    { key: "creator", title: messages.createdBy, isOptional: true, value: ({ createdBy }) => createdBy ?? "" },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: ({ name }) => (
        <Button isSmall look="quiet" aria-label={messages.removeUserOf(name)} onClick={() => remove(name)}>
          {messages.removeUser}
        </Button>
      ),
    },
  ];
}

function AddUser({ close }: { close: () => void }): ReactNode {
  const [name, setName] = useState("");
  const [role, setRole] = useState<User["role"]>("viewer");
  const [groups, setGroups] = useState("");
  const [runAs, setRunAs] = useState("");
  const [password, setPassword] = useState<string>();
  const hasGroups = role === "deployer" || role === "framework";
  const add = useAction(async () => {
    if (hasGroups) await requireTeams(wordsOf(groups));
    const scope = hasGroups && { groups: wordsOf(groups), ...(runAs.trim() !== "" && { runAs: wordsOf(runAs) }) };
    setPassword((await cluster.addUser({ name: name.trim(), role, ...scope })).password);
  });
  if (password !== undefined)
    return <ShownOnce title={messages.userAdded(name.trim())} label={messages.password} value={password} close={close} />;
  return (
    <PlanDialog
      title={messages.addUser}
      confirm={messages.addIt}
      isPending={add.isPending}
      error={add.error}
      run={() => add.run(false)}
      close={close}
    >
      <div className="form">
        <TextField label={messages.userName} value={name} change={setName} required data-autofocus />
        <Choice
          label={messages.role}
          options={messages.userRoles}
          value={role}
          change={setRole}
          hint={messages.roleHints[role]}
        />
        {hasGroups && (
          <>
            <TextField
              label={messages.userGroups}
              value={groups}
              change={setGroups}
              placeholder={messages.groupsHint}
              required={role === "deployer"}
            />
            <TextField label={messages.runAs} value={runAs} change={setRunAs} placeholder={messages.runAsHint} />
          </>
        )}
      </div>
    </PlanDialog>
  );
}
