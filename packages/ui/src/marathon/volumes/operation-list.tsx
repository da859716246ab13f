import type { VolumeOperation } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Ago } from "../../shared/ago.tsx";
import { MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { bytes } from "../../shared/format.ts";
import { Problem } from "../../shared/problem.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import { useAction } from "../use-action.ts";
import { operationMessages as texts } from "./operation-messages.ts";
import { cancelOperation, isActive, operations } from "./operations.ts";

const maxActive = 20;
const maxFinished = 3;

/** The operations in progress, and the latest results. Scheduled backups that succeeded are left out. */
export function OperationList({ scope = "" }: { scope: string | undefined }): ReactNode {
  const { data = [], error, dataUpdatedAt } = useQuery(operations);
  const all = data.filter(
    ({ target, stops }) => scope === "" || [target, ...stops].some((id) => `${id}/`.startsWith(`${scope}/`)),
  );
  const finished = all.filter((one) => !isActive(one) && !(one.isScheduled && one.step === "done"));
  const shown = [...all.filter(isActive).slice(-maxActive), ...finished.slice(0, maxFinished)];
  if (shown.length === 0) return null;
  return (
    <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
      <ul className="card volume-operations" aria-label={texts.operations}>
        {shown.map((one) => (
          <Operation key={one.id} operation={one} />
        ))}
      </ul>
    </MaybeStale>
  );
}

function Operation({ operation }: { operation: VolumeOperation }): ReactNode {
  const { id, kind, target, to, step, message, doneBytes, totalBytes, startedAt } = operation;
  const cancel = useAction(() => cancelOperation(id));
  const tone = step === "done" ? "ok" : step === "failed" ? "bad" : step === "cancelled" ? "idle" : "busy";
  return (
    <li>
      <b>
        {texts.actions[kind]} {target}
        {kind === "move" && to !== undefined && ` → ${to}`}
      </b>
      <StateLabel tone={tone}>{texts.steps[step]}</StateLabel>
      {isActive(operation) && doneBytes !== undefined && (
        <span>
          <progress aria-label={texts.steps[step]} {...(totalBytes ? { value: doneBytes, max: totalBytes } : {})} />{" "}
          {bytes(doneBytes)}
          {totalBytes ? ` / ${bytes(totalBytes)}` : ""}
        </span>
      )}
      <span className="muted">
        <Ago atMs={Date.parse(startedAt)} />
      </span>
      {isActive(operation) && step !== "starting" && (
        <Button className="writes" isSmall look="quiet" isPending={cancel.isPending} onClick={() => cancel.run(false)}>
          {texts.cancel}
        </Button>
      )}
      {message !== undefined && <p>{message}</p>}
      <Problem error={cancel.error} />
    </li>
  );
}
