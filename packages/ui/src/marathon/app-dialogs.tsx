import { NumberInput } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import type { App } from "./app.ts";
import { destruction, previousInstanceCount, restart, scaling } from "./change.ts";
import { autoscaleMessages } from "./autoscale/messages.ts";
import { ChangeDialog } from "./change-dialog.tsx";
import { releaseApp, suspendApp } from "./destroyed-app.ts";
import { RunCommandDialog } from "./jobs/run-dialogs.tsx";
import { AppRollbackDialog } from "./rollouts/rollback-dialogs.tsx";
import { messages } from "./messages.ts";

/** The dialogs that the app menu can open. Each one shows a plan before it applies the change. */
export type AppDialog = "scale" | "suspend" | "resume" | "restart" | "rollBack" | "runCommand" | "destroy";

interface Props {
  readonly app: App;
  readonly close: () => void;
}

export function AppDialogs({
  dialog,
  onDestroyed,
  ...props
}: Props & { dialog: AppDialog; onDestroyed?: () => void }): ReactNode {
  const { app, close } = props;
  switch (dialog) {
    case "scale":
      return <ScaleTo {...props} title={messages.scaleTitle(app.id)} first={app.instances} />;
    case "resume":
      return <Resume {...props} />;
    case "suspend":
      return (
        <ChangeDialog title={messages.suspendTitle(app.id)} confirm={messages.suspend} change={scaling(app, 0)} close={close} />
      );
    case "restart":
      return (
        <ChangeDialog
          title={messages.restartTitle(app.id)}
          confirm={messages.restartAll(app.instances)}
          change={restart(app)}
          close={close}
        />
      );
    case "rollBack":
      return <AppRollbackDialog {...props} />;
    case "runCommand":
      return <RunCommandDialog {...props} />;
    case "destroy":
      return <Destroy {...props} onDestroyed={onDestroyed} />;
    default:
      return dialog satisfies never;
  }
}

/** Scales a suspended app back to its previous instance count. */
function Resume({ app, close }: Props): ReactNode {
  const { data } = useQuery({
    queryKey: ["apps", app.id, "before"],
    queryFn: () => previousInstanceCount(app),
    staleTime: "static",
    gcTime: 0,
  });
  if (data === undefined) return null;
  return (
    <ScaleTo
      app={app}
      close={close}
      title={messages.resumeTitle(app.id)}
      first={Math.max(data, app.autoscale?.minInstances ?? 1)}
    />
  );
}

function ScaleTo({ app, close, title, first }: Props & { title: string; first: number }): ReactNode {
  // Until the user types, the field follows the count that others set.
  const [typed = first, setTyped] = useState<number | string>();
  const isChange = typed !== "" && Number(typed) !== app.instances;
  return (
    <ChangeDialog
      title={title}
      confirm={messages.scaleTo(Number(typed))}
      change={isChange ? scaling(app, Number(typed)) : undefined}
      close={close}
    >
      <NumberInput
        label={messages.instancesTitle}
        description={app.autoscale && autoscaleMessages.manualScaling(app.autoscale.minInstances, app.autoscale.maxInstances)}
        min={0}
        allowDecimal={false}
        value={typed}
        onChange={setTyped}
        data-autofocus
        hideControls
      />
    </ChangeDialog>
  );
}

function Destroy({ app, close, onDestroyed }: Props & { onDestroyed: (() => void) | undefined }): ReactNode {
  const queries = useQueryClient();
  const [deletesVolumes, setDeletesVolumes] = useState(false);
  // On the app's page, the dialog stays open until the page closes. The delay lets the page unsubscribe from its queries first.
  useEffect(() => () => queueMicrotask(() => releaseApp(queries)), [queries]);
  return (
    <ChangeDialog
      key={String(deletesVolumes)} // The plan for the other choice must not stay visible.
      title={messages.destroyTitle(app.id)}
      confirm={messages.destroy}
      isDanger
      change={destruction(app, deletesVolumes)}
      close={close}
      prepare={() => suspendApp(queries, app.id)}
      done={onDestroyed}
    >
      <p>{messages.destroyPlan}</p>

      <p>
        <label>
          <input
            type="checkbox"
            checked={deletesVolumes}
            onChange={({ currentTarget }) => setDeletesVolumes(currentTarget.checked)}
          />{" "}
          {messages.deleteData}
        </label>
      </p>
      <p className="muted">{messages.dataIsRetained}</p>
    </ChangeDialog>
  );
}
