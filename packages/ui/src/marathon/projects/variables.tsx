import type { Variable } from "@mesolite/api";
import { queryOptions, useQuery } from "@tanstack/react-query";
import { type ReactNode, useId, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Name } from "../../shared/name.tsx";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { Problem } from "../../shared/problem.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { marathon } from "../client.ts";
import { TextField } from "../cluster/text-field.tsx";
import { messages } from "../messages.ts";
import { EarlierValues } from "../secrets/earlier-values.tsx";
import { useAction } from "../use-action.ts";
import { useReplaced } from "../use-replaced.tsx";
import { projectMessages as texts } from "./messages.ts";

interface Edit {
  readonly name: string;
  readonly deletes?: true;
}

const variablesOf = (id: string) =>
  queryOptions({ queryKey: ["variables", id], queryFn: ({ signal }) => marathon.projects.variables(id, { signal }) });

/** The names of a project's variables. The page never reads their values. */
export function Variables({ id }: { id: string }): ReactNode {
  const { data, error } = useQuery(variablesOf(id));
  const [edit, setEdit] = useState<Edit>();
  const columns: CellColumn<Variable>[] = [
    {
      key: "name",
      title: texts.name,
      value: ({ name }) => name,
      cell: ({ name, owner }) => (
        <>
          <Name text={name} /> {owner !== id && <span className="muted">{texts.from(owner)}</span>}
        </>
      ),
    },
    {
      key: "changed",
      title: messages.changed,
      width: "30%",
      isOptional: true,
      value: ({ changedAt }) => changedAt,
      cell: ({ changedAt, changedBy }) => (
        <>
          <Ago atMs={Date.parse(changedAt)} /> <span className="muted">{changedBy}</span>
        </>
      ),
    },
    {
      key: "actions",
      title: messages.actions,
      width: "170px",
      actions: true,
      value: () => "",
      cell: ({ name, owner }) =>
        data?.mayChange && (
          <>
            <Button isSmall look="quiet" onClick={() => setEdit({ name })}>
              {texts.replace}
            </Button>
            {owner === id && (
              <Button isSmall look="quiet" onClick={() => setEdit({ name, deletes: true })}>
                {texts.delete}
              </Button>
            )}
          </>
        ),
    },
  ];
  return (
    <>
      <div className="bar">
        <span className="muted">{texts.aboutVariables}</span>
        {data?.mayChange && (
          <Button className="push" onClick={() => setEdit({ name: "" })}>
            {texts.setVariable}
          </Button>
        )}
      </div>
      <Problem error={error} />
      {data && (
        <DataTable
          label={texts.variables}
          rows={data.variables}
          columns={columns}
          rowKey={({ name }) => name}
          empty={texts.noVariables}
        />
      )}
      {data && <EarlierValues project={id} mayChange={data.mayChange} />}
      {edit && <EditDialog id={id} {...edit} close={() => setEdit(undefined)} />}
    </>
  );
}

function EditDialog({ id, name: given, deletes, close }: Edit & { id: string; close: () => void }): ReactNode {
  const [name, setName] = useState(given);
  const [value, setValue] = useState("");
  const valueId = useId();
  const replaced = useReplaced(variablesOf(id), ({ variables }) => variables, name.trim());
  const action = useAction(async () => {
    await replaced.check();
    await marathon.projects.changeVariables(id, deletes ? { unset: [name] } : { set: { [name.trim()]: value } });
  }, close);
  const confirm = deletes ? texts.delete : replaced.entry ? texts.replace : texts.setVariable;
  return (
    <PlanDialog
      title={given === "" ? texts.setVariable : `${confirm} ${given}`}
      confirm={confirm}
      isDanger={deletes}
      isPending={action.isPending}
      error={action.error}
      run={() => action.run(false)}
      close={close}
    >
      {deletes ? (
        <p>{texts.deleteEffect}</p>
      ) : (
        <div className="form">
          {given === "" && <TextField label={texts.name} value={name} change={setName} required data-autofocus />}
          <div className="field">
            <label htmlFor={valueId}>{texts.value}</label>
            <textarea
              id={valueId}
              className="mono concealed"
              value={value}
              required
              spellCheck={false}
              data-autofocus
              onChange={({ currentTarget }) => setValue(currentTarget.value)}
            />
          </div>
          {replaced.notice}
        </div>
      )}
    </PlanDialog>
  );
}
