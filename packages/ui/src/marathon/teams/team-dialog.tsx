import type { Team, TeamPolicy } from "@mesolite/api";
import { type ReactNode, useId, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { Dialog } from "../../shared/dialog.tsx";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { cluster } from "../cluster/queries.ts";
import { TextField, wordsOf } from "../cluster/text-field.tsx";
import { useAction } from "../use-action.ts";
import { messages } from "./messages.ts";
import { teamChange } from "./team-change.ts";

const newTeam: Team = {
  name: "",
  guarantee: {},
  limit: {},
  weight: 1,
  preemptible: false,
  runAs: ["nobody"],
  subgroups: {},
  policy: { container_root: true, private_tmp: true },
};

/** The word for a list that allows nothing, as in `mesolite team set`. */
const emptyList = "none";

const listDefaults: Readonly<Record<string, string>> = {
  networks: "host, container/bridge",
  hosts: messages.anyFree,
  listen_ports: messages.anyFree,
  virtual_ips: messages.anyFree,
};

export function isSize(resource: string): boolean {
  return resource === "mem" || resource === "disk";
}

interface Props {
  /** Undefined for a new team. */
  readonly team: Team | undefined;
  readonly isReadOnly: boolean;
  readonly close: () => void;
}

/** Sends only the edited settings, so that it does not undo the changes of another administrator. */
export function TeamDialog({ team, isReadOnly, close }: Props): ReactNode {
  const [name, setName] = useState(team?.name ?? "");
  const [edited, setEdited] = useState(team ?? newTeam);
  const save = useAction(async () => {
    if (!team) return cluster.call("POST /teams", { body: { name: name.trim(), ...teamChange(newTeam, edited, newTeam) } });
    // If the team is gone, the server says so.
    const latest = (await cluster.call("GET /teams")).teams.find((one) => one.name === name) ?? team;
    return cluster.call("POST /teams/{name}", { params: { name }, body: teamChange(team, edited, latest) });
  }, close);
  const fields: FieldsProps = { team: edited, edit: (more) => setEdited({ ...edited, ...more }), disabled: isReadOnly };
  const title = team ? messages.teamTitle(name) : messages.addTeam;
  const form = (
    <div className="form">
      {!team && <TextField label={messages.teamName} value={name} change={setName} required data-autofocus />}
      <ShareFields {...fields} />
      <details open={isReadOnly}>
        <summary>{messages.teamPolicy}</summary>
        <PolicyFields {...fields} />
      </details>
    </div>
  );
  return isReadOnly ? (
    <Dialog title={title} close={close}>
      {form}
      <div className="dialog-actions">
        <Button onClick={close}>{messages.done}</Button>
      </div>
    </Dialog>
  ) : (
    <PlanDialog
      title={title}
      confirm={team ? messages.saveTeam : messages.addIt}
      isPending={save.isPending}
      error={save.error}
      run={() => save.run(false)}
      close={close}
    >
      {form}
    </PlanDialog>
  );
}

interface FieldsProps {
  readonly team: Team;
  readonly edit: (more: Partial<Team>) => void;
  readonly disabled: boolean;
}

function ShareFields({ team, edit, disabled }: FieldsProps): ReactNode {
  const numeric = { type: "number", min: 0, step: "any", disabled };
  const editAmount = (part: "guarantee" | "limit", resource: string, text: string): void => {
    const { [resource]: _, ...others } = team[part];
    edit({ [part]: text === "" ? others : { ...others, [resource]: Number(text) } });
  };
  return (
    <>
      {(["guarantee", "limit"] as const).map((part) => (
        <section key={part} aria-label={messages.quotaParts[part]}>
          <b>{messages.quotaParts[part]}</b>
          <div className="amounts">
            {Object.entries(messages.teamResources).map(([resource, label]) => (
              <TextField
                key={resource}
                {...numeric}
                label={isSize(resource) ? messages.inMib(label) : label}
                defaultValue={team[part][resource]}
                change={(text) => editAmount(part, resource, text)}
              />
            ))}
          </div>
        </section>
      ))}
      <TextField
        {...numeric}
        label={messages.teamWeight}
        defaultValue={team.weight}
        change={(text) => edit({ weight: Number(text) })}
        required
      />
      <Switch
        label={messages.preemptibleHint}
        initial={team.preemptible}
        change={(preemptible) => edit({ preemptible })}
        disabled={disabled}
      />
    </>
  );
}

function PolicyFields({ team, edit, disabled }: FieldsProps): ReactNode {
  const editPolicy = (member: string, value: boolean | readonly string[] | null): void =>
    edit({ policy: { ...team.policy, [member]: value || undefined } });
  const labels: Readonly<Record<keyof TeamPolicy, string>> = { ...messages.policySwitches, ...messages.policyLists };
  return (
    <div className="form">
      <p className="muted">{messages.policyHint}</p>
      <TextField
        label={messages.runAs}
        defaultValue={team.runAs.join(", ")}
        change={(text) => edit({ runAs: wordsOf(text) })}
        disabled={disabled}
      />
      {Object.entries(team.subgroups).map(([group, users]) => (
        <p key={group} className="muted">
          {group}: {users.join(", ")}
        </p>
      ))}
      {Object.entries(labels).map(([member, label]) => {
        const value = team.policy[member as keyof TeamPolicy];
        const common = { label, disabled, change: editPolicy.bind(undefined, member) };
        return member in messages.policySwitches || typeof value === "boolean" ? (
          <Switch key={member} {...common} initial={value === true} />
        ) : (
          <ListField key={member} {...common} initial={value ?? null} placeholder={listDefaults[member] ?? emptyList} />
        );
      })}
    </div>
  );
}

interface InputProps<Value> {
  readonly label: string;
  readonly initial: Value;
  readonly change: (value: Value) => void;
  readonly disabled: boolean;
}

function Switch({ label, initial, change, disabled }: InputProps<boolean>): ReactNode {
  return (
    <div className="field flag">
      <label>
        <input
          type="checkbox"
          defaultChecked={initial}
          disabled={disabled}
          onChange={({ currentTarget }) => change(currentTarget.checked)}
        />
        {label}
      </label>
    </div>
  );
}

function ListField({
  label,
  initial,
  change,
  ...input
}: InputProps<readonly string[] | null> & { readonly placeholder: string }): ReactNode {
  const id = useId();
  const [text, setText] = useState(initial ? initial.join("\n") || emptyList : "");
  const edit = (edited: string): void => {
    const entries = edited
      .split("\n")
      .map((line) => line.trim())
      .filter(Boolean);
    setText(edited);
    change(entries.length === 0 ? null : entries.join() === emptyList ? [] : entries);
  };
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <textarea
        {...input}
        id={id}
        className="mono"
        value={text}
        rows={text.split("\n").length}
        spellCheck={false}
        onChange={({ currentTarget }) => edit(currentTarget.value)}
      />
    </div>
  );
}
