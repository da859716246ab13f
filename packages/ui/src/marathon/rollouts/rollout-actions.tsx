import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Button } from "../../shared/button.tsx";
import type { App } from "../app.ts";
import { polledDeployments } from "../deployments.ts";
import { messages } from "../messages.ts";
import { PromoteButton } from "./promote-button.tsx";

/**
 * The action buttons for an app or pod that has a deployment in progress. The actions do not affect other apps in that
 * deployment.
 */
export function RolloutActions({ app, onRollBack }: { app: App; onRollBack: () => void }): ReactNode {
  const deployments = useQuery(polledDeployments).data ?? [];
  const paused = deployments.find(({ pausedApps }) => pausedApps?.includes(app.id));
  if (deployments.some(({ isRollback, affectedApps }) => isRollback && affectedApps.includes(app.id))) return null;
  return (
    <>
      {paused && <PromoteButton deploymentId={paused.id} appIds={[app.id]} />}
      <Button className="writes" onClick={onRollBack}>
        {messages.rollBack}
      </Button>
    </>
  );
}
