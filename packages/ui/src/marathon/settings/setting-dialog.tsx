import type { Setting } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useId, useState } from "react";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useEdited } from "../../shared/use-edited.ts";
import { Choice } from "../cluster/dialogs.tsx";
import { cluster, status } from "../cluster/queries.ts";
import { useAction } from "../use-action.ts";
import { messages } from "./messages.ts";

/** The value of a setting for the whole cluster, or for one machine. */
export interface SettingRow extends Pick<Setting, "value" | "isHidden"> {
  readonly setting: Setting;
  readonly machine?: string;
}

interface Props {
  readonly row: SettingRow;
  readonly isReset: boolean;
  readonly close: () => void;
  /** Receives the consequences that the server reports. */
  readonly showNotes: (notes: readonly string[]) => void;
}

export function SettingDialog({ row, isReset, close, showNotes }: Props): ReactNode {
  const { key, help, scope, restarts, ...setting } = row.setting;
  const id = useId();
  const initial = row.isHidden ? "" : (row.value ?? setting.default ?? "");
  const { value, setValue, isUnchanged } = useEdited(initial);
  // An input drops line breaks, as those of a certificate.
  const Input = initial.includes("\n") ? "textarea" : "input";
  const [chosen, choose] = useState(row.machine);
  const names = (useQuery(status).data?.machines ?? [])
    .filter(({ role }) => role === "master" || ["agent", "dns", "proxy"].includes(restarts ?? ""))
    .map(({ name }) => name);
  const machine = chosen || (scope === "machine" ? names[0] : undefined);
  const edits = [{ key, machine, value: isReset ? undefined : value }];
  const action = useAction(async () => {
    const { notes = [] } = await cluster.call("POST /settings/changes", { body: { edits } });
    showNotes(notes);
  }, close);
  const targets = {
    ...(scope === "cluster" && { "": messages.wholeCluster }),
    ...Object.fromEntries(names.map((name) => [name, name])),
  };
  return (
    <PlanDialog
      title={messages.settingAction(isReset ? messages.resetSetting : messages.editSetting, key, machine)}
      confirm={isReset ? messages.resetSetting : messages.applySetting}
      isUnchanged={!isReset && isUnchanged && machine === row.machine}
      isPending={action.isPending}
      error={action.error}
      run={() => action.run(false)}
      close={close}
    >
      <div className="form">
        <p>{isReset ? (machine ? messages.returnsToCluster : messages.returnsToDefault) : help}</p>
        {!isReset && (
          <>
            <div className="field">
              <label htmlFor={id}>{messages.settingValue}</label>
              <Input
                id={id}
                className={row.isHidden || /secret|password|passphrase|token|key$/i.test(key) ? "mono concealed" : "mono"}
                value={value}
                required
                spellCheck={false}
                autoComplete="off"
                data-autofocus
                onChange={({ currentTarget }) => setValue(currentTarget.value)}
              />
              <p className="muted">
                {messages.validValues}: {setting.expected ?? setting.type}
                {setting.default && ` · ${messages.defaultValue}: ${setting.default}`}
              </p>
            </div>
            <Choice<string> label={messages.appliesTo} options={targets} value={machine ?? ""} change={choose} />
          </>
        )}
        <p>{restarts === undefined ? messages.needsNoRestart : messages.restartPlan(restarts, machine)}</p>
      </div>
    </PlanDialog>
  );
}
