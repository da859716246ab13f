import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Button } from "../shared/button.tsx";
import { SharingPanel } from "../shared/diagnosis/sharing-panel.tsx";
import { Problem } from "../shared/problem.tsx";
import { master } from "./client.ts";
import { messages } from "./messages.ts";
import { pollMs } from "./offers-explained.tsx";

/** Explains a role's position in the cluster. The role needs no framework. */
export function RoleExplained({ role, close }: { role: string; close: () => void }): ReactNode {
  const { data, error } = useQuery({
    queryKey: ["explain-role", role],
    queryFn: ({ signal }) => master.explain({ role }, { signal }),
    refetchInterval: pollMs,
  });
  const [sharing] = data?.sharing ?? [];
  return (
    <section className="card pad rules" aria-label={messages.editRole(role)}>
      <div className="bar">
        <h2>{messages.editRole(role)}</h2>
        <div className="buttons">
          <Button isSmall look="quiet" onClick={close}>
            {messages.closeExplanation}
          </Button>
        </div>
      </div>
      <Problem error={error} />
      {sharing ? <SharingPanel sharing={sharing} /> : data && <p className="muted">{messages.roleLacksNothing}</p>}
    </section>
  );
}
