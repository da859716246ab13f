import type { Volume, VolumeBackup, VolumeOperation } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ComponentProps, type ReactNode, useEffect, useId, useState } from "react";
import { ago } from "../../shared/format.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { Problem } from "../../shared/problem.tsx";
import { useEdited } from "../../shared/use-edited.ts";
import { marathon } from "../client.ts";
import { Choice } from "../cluster/dialogs.tsx";
import { useAction } from "../use-action.ts";
import { DeleteVolume } from "./delete-volume.tsx";
import { operationMessages as texts } from "./operation-messages.ts";
import { backups, operationPlan, startOperation } from "./operations.ts";
import { VolumeName } from "./volume-name.tsx";
import type { VolumeCommand } from "./volume.ts";

interface Props {
  readonly volume: Volume;
  readonly close: () => void;
}

const typingPauseMs = 400;

export function VolumeDialog({ command, ...props }: Props & { command: VolumeCommand | "delete" }): ReactNode {
  if (command === "delete") return <DeleteVolume {...props} />;
  return command === "resize" ? <ResizeDialog {...props} /> : <OperationDialog {...props} kind={command} />;
}

function ResizeDialog({ volume, close }: Props): ReactNode {
  const { value: size, setValue: setSize, isUnchanged } = useEdited(volume.isUnlimited ? "" : String(volume.sizeMiB ?? ""));
  const resize = useAction(async () => {
    const sizeMiB = size === "" ? undefined : Number(size);
    await marathon.volumes.resize(volume.id, sizeMiB, { accept: [] });
  }, close);
  const { resize: title } = texts.actions;
  return (
    <PlanDialog
      title={title}
      confirm={title}
      isUnchanged={isUnchanged}
      isPending={resize.isPending}
      error={resize.error}
      run={() => resize.run(false)}
      close={close}
    >
      <p>
        <VolumeName volume={volume} />
      </p>
      <div className="form">
        <Field
          label={texts.size}
          hint={texts.sizeHint}
          type="number"
          min={1}
          value={size}
          onChange={({ target }) => setSize(target.value)}
        />
      </div>
      <p>{texts.restarts((volume.usedBy ?? [volume.appId]).join(", "))}</p>
    </PlanDialog>
  );
}

function OperationDialog({ volume, kind, close }: Props & { kind: VolumeOperation["kind"] }): ReactNode {
  const [typed, setTyped] = useState({ to: "", from: "", backup: "", path: "" });
  const [skipMigrations, setSkipMigrations] = useState(false);
  const [machineIsOff, setMachineIsOff] = useState(false);
  const readsBackup = kind === "restore" || kind === "verify" || kind === "download";
  const [settled, settle] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => settle(typed), typingPauseMs);
    return () => clearTimeout(timer);
  }, [typed]);
  const [file, setFile] = useState<File>();
  const [to, from, backup] = [settled.to, settled.from, settled.backup].map((text) => text.trim() || undefined);
  const request = {
    kind,
    target: volume.id,
    to,
    from,
    backup,
    skipMigrations,
    path: kind === "download" ? settled.path : undefined,
  };
  const action = useAction(() => startOperation({ ...request, machineIsOff }, file), close);
  const plan = useQuery({ ...operationPlan(request), enabled: !action.isPending });
  const saved = useQuery({ ...backups(from ?? volume.id), enabled: readsBackup }).data?.backups ?? [];
  const { unreachableMachine, migrations } = plan.data?.[0] ?? {};
  return (
    <PlanDialog
      title={texts.actions[kind]}
      confirm={texts.actions[kind]}
      isDisabled={!plan.isSuccess || typed !== settled || (unreachableMachine !== undefined && !machineIsOff)}
      isPending={action.isPending}
      error={action.error}
      run={() => action.run(false)}
      close={close}
    >
      <p>
        <VolumeName volume={volume} />
      </p>
      <div className="form">
        {kind === "restore" && (
          <Field
            label={texts.source}
            hint={texts.sourceHint}
            value={typed.from}
            onChange={({ target }) => setTyped({ ...typed, from: target.value, backup: "" })}
          />
        )}
        {readsBackup && (
          <Choice
            label={texts.backup}
            options={{ "": texts.latest, ...Object.fromEntries(saved.map((one) => [one.id, backupText(one)])) }}
            value={typed.backup}
            change={(id: string) => setTyped({ ...typed, backup: id })}
          />
        )}
        {kind === "download" && (
          <Field
            label={texts.path}
            hint={texts.pathHint}
            required
            value={typed.path}
            onChange={({ target }) => setTyped({ ...typed, path: target.value })}
          />
        )}
        {(kind === "move" || kind === "restore") && (
          <Field
            label={texts.machine}
            hint={texts.machineHint}
            value={typed.to}
            onChange={({ target }) => setTyped({ ...typed, to: target.value })}
          />
        )}
        {kind === "import" && (
          <Field
            label={texts.file}
            hint={texts.fileHint}
            type="file"
            required
            onChange={({ target }) => setFile(target.files?.[0])}
          />
        )}
      </div>
      <p>{texts.effects[kind]}</p>
      {plan.data?.map((planned) => (
        <p key={planned.volumeIds.join()}>
          <b>
            {planned.replaces && `${texts.replaces(planned.replaces.join(", "))} `}
            {planned.moves && `${texts.moves(planned.moves.join(", "))} `}
            {planned.backup && `${texts.usesBackup(timeText(planned.backup.time))} `}
            {planned.to !== undefined && kind !== "verify" && kind !== "download" && `${texts.goesTo(planned.to)} `}
            {planned.stops.length > 0 && texts.restarts(planned.stops.join(", "))}
            {planned.migrations && ` ${texts.migrates(planned.migrations.join(", "))}`}
          </b>{" "}
          {planned.message}
        </p>
      ))}
      {(migrations ?? skipMigrations) && <Check label={texts.skipMigrations} isOn={skipMigrations} change={setSkipMigrations} />}
      {unreachableMachine !== undefined && (
        <Check label={texts.isOff(unreachableMachine)} isOn={machineIsOff} change={setMachineIsOff} />
      )}
      <Problem error={plan.error} what={texts.impossible} />
    </PlanDialog>
  );
}

function Check({ label, isOn, change }: { label: string; isOn: boolean; change: (isOn: boolean) => void }): ReactNode {
  return (
    <p>
      <label>
        <input type="checkbox" checked={isOn} onChange={({ currentTarget }) => change(currentTarget.checked)} /> {label}
      </label>
    </p>
  );
}

function backupText({ time, release, isDamaged }: VolumeBackup): string {
  return `${timeText(time)}${release === undefined ? "" : texts.release(release)}${isDamaged ? texts.damaged : ""}`;
}

function timeText(time: string): string {
  return `${time.slice(0, 19).replace("T", " ")} UTC (${ago(Date.parse(time), Date.now())})`;
}

function Field({ label, hint, ...input }: { label: string; hint: string } & ComponentProps<"input">): ReactNode {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input id={id} spellCheck={false} autoComplete="off" {...input} />
      <p className="muted">{hint}</p>
    </div>
  );
}
