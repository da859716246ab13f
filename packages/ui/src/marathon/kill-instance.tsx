import { type ReactNode, Suspense, lazy, useState } from "react";
import { Button } from "../shared/button.tsx";
import type { App, Instance } from "./app.ts";
import { killInstance } from "./change.ts";
import { isLiveTask, keepsData } from "./instance-data.ts";
import { instanceName } from "./instance-name.ts";
import { useAction } from "./use-action.ts";
import { volumeMessages } from "./volumes/messages.ts";
import { messages } from "./messages.ts";

const PlanDialog = lazy(async () => ({ default: (await import("../shared/plan-dialog.tsx")).PlanDialog }));

interface Props {
  readonly app: App;
  readonly instance: Instance;
  readonly isSmall?: boolean;
}

/** A button that kills one instance after a confirmation dialog has explained the effect. */
export function KillInstance({ app, instance, isSmall = false }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  if (!isLiveTask(instance)) return null;
  const name = instanceName(instance.container?.instanceId ?? instance.id);
  return (
    <>
      <Button
        className="writes"
        isSmall={isSmall}
        look={isSmall ? "quiet" : undefined}
        aria-label={messages.killOf(name)}
        onClick={() => setOpen(true)}
      >
        {messages.kill}
      </Button>
      <Suspense>{isOpen && <ConfirmKill app={app} instance={instance} name={name} close={() => setOpen(false)} />}</Suspense>
    </>
  );
}

function ConfirmKill({ app, instance, name, close }: Props & { readonly name: string; readonly close: () => void }): ReactNode {
  const kill = useAction(() => killInstance(app, instance), close);
  const { instanceId } = instance.container ?? {};
  const containers = (app.tasks ?? []).filter((one) => one.container?.instanceId === instanceId && isLiveTask(one));
  return (
    <PlanDialog
      title={messages.killTitle(name)}
      confirm={messages.kill}
      isDanger
      isPending={kill.isPending}
      error={kill.error}
      run={() => kill.run(false)}
      close={close}
    >
      <p>{keepsData({ tasks: [instance] }) ? volumeMessages.killKeepsData : messages.killPlan}</p>
      {instanceId !== undefined && (
        <p>{messages.killContainers(containers.map(({ container }) => container?.name ?? "").join(", "))}</p>
      )}
    </PlanDialog>
  );
}
