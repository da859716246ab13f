import type { ReactNode } from "react";
import { Button } from "../../shared/button.tsx";
import { Problem } from "../../shared/problem.tsx";
import { promote } from "../change.ts";
import { useAction } from "../use-action.ts";
import { messages } from "../messages.ts";
import { rolloutMessages } from "./messages.ts";

interface Props {
  readonly deploymentId: string;
  /** Paused apps of the deployment, at least one. */
  readonly appIds: readonly string[];
  readonly isSmall?: boolean;
}

/**
 * A button that promotes canaries. Each request names the app to promote. If the page is out of date, a request without an app
 * name could promote the apps of the deployment's next step by mistake.
 */
export function PromoteButton({ deploymentId, appIds, isSmall = false }: Props): ReactNode {
  const promotion = useAction(async () => {
    for (const appId of appIds) await promote(deploymentId, appId);
  });
  const only = appIds.length === 1 ? appIds[0] : undefined;
  return (
    <>
      <Button
        className="writes"
        look="main"
        isSmall={isSmall}
        aria-label={only && rolloutMessages.promoteApp(only)}
        isPending={promotion.isPending}
        onClick={() => promotion.run(false)}
      >
        {only === undefined ? rolloutMessages.promoteAll(appIds.length) : messages.promote}
      </Button>
      <Problem error={promotion.error} what={rolloutMessages.notPromoted} />
    </>
  );
}
