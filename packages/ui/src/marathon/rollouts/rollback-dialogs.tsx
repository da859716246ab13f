import type { Plan } from "@mesolite/api";
import type { ReactNode } from "react";
import type { App } from "../app.ts";
import { ChangeDialog } from "../change-dialog.tsx";
import { appRollback, rollBack } from "../change.ts";
import { Diff } from "../diff.tsx";
import { messages } from "../messages.ts";
import { rolloutMessages } from "./messages.ts";

/** Rolls back one app or pod to the last version that worked. */
export function AppRollbackDialog({ app, close }: { app: App; close: () => void }): ReactNode {
  return (
    <ChangeDialog
      title={messages.rollBackTitle(app.id)}
      confirm={messages.rollBack}
      change={appRollback(app)}
      summary={({ apps: [planned] }) =>
        planned?.change === "update" ? <Diff differences={planned.differences} /> : planned && <AffectedApps apps={[planned]} />
      }
      close={close}
    />
  );
}

/** Rolls back all apps of a deployment. */
export function DeploymentRollbackDialog({ id, title, close }: { id: string; title: string; close: () => void }): ReactNode {
  return (
    <ChangeDialog
      title={messages.rollBackTitle(title)}
      confirm={messages.rollBack}
      change={rollBack(id)}
      summary={({ apps }) => (
        <>
          <p>{rolloutMessages.deploymentScope(apps.length)}</p>
          <AffectedApps apps={apps} />
        </>
      )}
      close={close}
    />
  );
}

function AffectedApps({ apps }: Pick<Plan, "apps">): ReactNode {
  return (
    <ul className="affected-apps">
      {apps.map(({ id, change }) => (
        <li key={id}>
          <b>{id}</b> {rolloutMessages.effects[change]}
        </li>
      ))}
    </ul>
  );
}
