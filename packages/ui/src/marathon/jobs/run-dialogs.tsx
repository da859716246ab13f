import { NumberInput, TextInput } from "@mantine/core";
import type { QueuedRun } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useEdited } from "../../shared/use-edited.ts";
import type { App } from "../app.ts";
import { marathon } from "../client.ts";
import { type Action, useAction } from "../use-action.ts";
import { whoami } from "../use-read-only.ts";
import { stopRun } from "./jobs.ts";
import { messages } from "./messages.ts";

interface Props {
  readonly run: QueuedRun;
  readonly close: () => void;
}

function propsOf(action: Action): { isPending: boolean; error: Error | null; run: () => void } {
  return { isPending: action.isPending, error: action.error, run: () => action.run(false) };
}

export function PriorityDialog({ run, close }: Props): ReactNode {
  const { value: priority, setValue: setPriority, isUnchanged } = useEdited<string | number>(run.priority);
  const save = useAction(() => marathon.jobs.setPriority(run.jobId, run.id, Number(priority)), close);
  return (
    <PlanDialog
      title={messages.priorityOf(run.jobId)}
      confirm={messages.setPriority}
      isDisabled={priority === ""}
      isUnchanged={isUnchanged}
      close={close}
      {...propsOf(save)}
    >
      <p>{messages.priorityHint}</p>
      <NumberInput label={messages.runPriority} allowDecimal={false} value={priority} onChange={setPriority} data-autofocus />
    </PlanDialog>
  );
}

export function StopRunDialog({ run, close }: Props): ReactNode {
  const stop = useAction(() => stopRun(run.jobId, run.id), close);
  return (
    <PlanDialog title={messages.stopTitle(run.jobId)} confirm={messages.stopRun} isDanger close={close} {...propsOf(stop)}>
      <p>{messages.stopPlan}</p>
    </PlanDialog>
  );
}

const textFields = ["commandLine", "runImage", "runGroup", "runOutput"] as const;
const numberFields = ["runCpus", "runMem", "runGpus", "tries", "runMinutes", "runRetries"] as const;
type Typed = Partial<Record<(typeof textFields | typeof numberFields)[number], string>>;

/** Submits a one-off run, and opens the page of its job. With `app`, the run has the settings of that app. */
export function RunCommandDialog({ close, app }: Pick<Props, "close"> & { readonly app?: App }): ReactNode {
  const navigate = useNavigate();
  // The navigation has already loaded the user, if the cluster has users.
  const runGroup = useQuery({ ...whoami, enabled: false }).data?.groups[0] ?? "/";
  const [name] = useState(() => `run-${Math.random().toString(16).slice(2, 10)}`);
  const [changes, setChanges] = useState<Typed>({});
  const [isArray, setIsArray] = useState(false);
  const defaults = app ? { runGroup: app.id.replace(/[^/]*$/, "") } : { runGroup, runCpus: "1", runMem: "128", tries: "1" };
  const typed = { ...defaults, ...changes };
  const isShown = (key: keyof Typed): boolean => !app || ["commandLine", "runCpus", "runMem", "runMinutes"].includes(key);
  const jobId = [...typed.runGroup.split("/").filter(Boolean), name].join(".");
  const [cpus, mem, gpus, ranks = 1, minutes, maxRetries] = numberFields.map((key) => Number(typed[key]) || undefined);
  const job = {
    id: jobId,
    ...(ranks > 1 && { parallelism: ranks, ...(isArray ? { array: {} } : { gang: true }) }),
    timeLimitSeconds: minutes && Math.ceil(minutes * 60),
    run: {
      app: app?.id,
      cmd: typed.commandLine || undefined,
      cpus,
      mem,
      gpus,
      ...(typed.runOutput && { outputs: [typed.runOutput], workdir: "." }),
      ...(maxRetries && { restart: { policy: "ON_FAILURE" as const, maxRetries } }),
      docker: typed.runImage ? { image: typed.runImage } : undefined,
    },
  };
  const submit = useAction(
    () => marathon.jobs.submit(job),
    () => navigate({ to: "/jobs/$jobId", params: { jobId } }),
  );
  const set = (key: keyof Typed, value: string | number): void => setChanges({ ...changes, [key]: String(value) });
  return (
    <PlanDialog
      title={messages.runCommand}
      confirm={messages.runNow}
      isDisabled={!typed.commandLine && !typed.runImage}
      close={close}
      {...propsOf(submit)}
    >
      {app && <p>{messages.runsWithApp(app.id)}</p>}
      {app?.container?.volumes.some(({ persistent }) => persistent) && <p>{messages.withoutInstanceData}</p>}
      {textFields.filter(isShown).map((key) => (
        <TextInput
          key={key}
          mb="xs"
          label={messages[key]}
          value={typed[key] ?? ""}
          onChange={(event) => set(key, event.currentTarget.value)}
        />
      ))}
      {numberFields.filter(isShown).map((key) => (
        <NumberInput
          key={key}
          mb="xs"
          label={messages[key]}
          min={0}
          placeholder={app && key !== "runMinutes" ? String(key === "runCpus" ? app.cpus : app.mem) : undefined}
          value={typed[key] ?? ""}
          onChange={(value) => set(key, value)}
        />
      ))}
      {ranks > 1 && (
        <label>
          <input type="checkbox" checked={isArray} onChange={() => setIsArray(!isArray)} /> {messages.independentTasks}
        </label>
      )}
    </PlanDialog>
  );
}
