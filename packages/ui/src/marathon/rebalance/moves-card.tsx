import { isUnfinishedMove } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { Problem } from "../../shared/problem.tsx";
import { marathon } from "../client.ts";
import { useAction } from "../use-action.ts";
import { rebalanceMessages as messages } from "./messages.ts";
import { MoveTable } from "./move-table.tsx";

/** Marathon sends no events for moves. */
const [activePollMs, idlePollMs] = [1_000, 10_000];
/** How long after its request a finished rebalance stays on the page. */
const shownMs = 3_600_000;

/** Shows the progress of the rebalances that are running or were requested recently. */
export function MovesCard(): ReactNode {
  const {
    data = [],
    error,
    dataUpdatedAt,
  } = useQuery({
    queryKey: ["moves"],
    queryFn: ({ signal }) => marathon.rebalance.moves({ signal }),
    refetchInterval: ({ state }) => (state.data?.some(isUnfinishedMove) ? activePollMs : idlePollMs),
  });
  const cancel = useAction(() => marathon.rebalance.cancel());
  const running = new Set(data.filter(isUnfinishedMove).map(({ requestedAt }) => requestedAt));
  const moves = data.filter(
    ({ requestedAt = "" }) => running.has(requestedAt) || dataUpdatedAt - Date.parse(requestedAt) < shownMs,
  );
  if (moves.length === 0) return null;
  return (
    <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
      <section className="card pad deployment moves-card">
        <div className="bar">
          <h2>{messages.progress(moves.filter(({ status }) => status === "moved").length, moves.length)}</h2>
          {running.size > 0 && (
            <Button className="push writes" isPending={cancel.isPending} onClick={() => cancel.run(false)}>
              {messages.cancel}
            </Button>
          )}
        </div>
        <Problem error={cancel.error} />
        <MoveTable moves={moves} />
      </section>
    </MaybeStale>
  );
}
