import type { Evacuation, EvacuationRequest } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { type ReactNode, useEffect, useState } from "react";
import { Banner, MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { agentUrl, type AgentSearch } from "../../shared/drain-links.ts";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { Problem } from "../../shared/problem.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import { info } from "../api.ts";
import { marathon } from "../client.ts";
import { useAction } from "../use-action.ts";
import { cannotMove, EvacuatedApps } from "./evacuated-apps.tsx";
import { evacuationMessages as messages } from "./messages.ts";

const route = getRouteApi("/evacuations/$agentId");

/** Marathon sends no events for an evacuation. */
const pollMs = 1_000;
/** A dry run is a write request, so the plan is refreshed less often than the progress. */
const planPollMs = 5_000;

interface Progress {
  readonly isStarted: boolean;
  /** The result of a dry run if the evacuation has not started. */
  readonly evacuation: Evacuation;
}

async function progressOf(agentId: string, request: EvacuationRequest, signal: AbortSignal): Promise<Progress> {
  const started = (await marathon.evacuations.list({ signal })).find((one) => one.agentId === agentId);
  const evacuation = started ?? (await marathon.evacuations.put(agentId, request, { dryRun: true, signal })).body;
  return { isStarted: started !== undefined, evacuation };
}

/** Marathon's part of a drain: the plan, and then the progress. The master's UI links here after deactivating the agent. */
export function EvacuationPage(): ReactNode {
  const { agentId } = route.useParams();
  const { host = agentId, graceSeconds, otherAgents } = route.useSearch();
  const request = { whileDeactivated: true, maxGracePeriodSeconds: graceSeconds, otherAgents };
  const { data, error, dataUpdatedAt } = useQuery({
    queryKey: ["evacuations", agentId, request],
    queryFn: ({ signal }) => progressOf(agentId, request, signal),
    refetchInterval: ({ state }) => (state.data?.isStarted ? pollMs : planPollMs),
  });
  const { isStarted = false, evacuation } = data ?? {};
  const remaining = evacuation?.remaining ?? 0;
  const isFinished = isStarted && remaining === 0;

  const { data: about } = useQuery(info);
  const masterUrl = about?.marathon_config["mesos_leader_ui_url"];
  const urlOf = (confirm: AgentSearch["confirm"]): string | undefined =>
    typeof masterUrl === "string" ? agentUrl(masterUrl, agentId, { confirm, graceSeconds }) : undefined;
  const [finishUrl, reactivateUrl] = [urlOf("drain"), urlOf("reactivate")];

  // A user who opens a finished evacuation, for example with the browser's Back button, is not sent on to the master.
  const [isFollowing, setIsFollowing] = useState(false);
  if (isStarted && !isFinished && !isFollowing) setIsFollowing(true);
  useEffect(() => {
    if (isFollowing && isFinished && finishUrl !== undefined) location.assign(finishUrl);
  }, [isFollowing, isFinished, finishUrl]);

  const start = useAction(
    () => marathon.evacuations.put(agentId, request),
    () => setIsFollowing(true),
  );
  const cancel = useAction(
    async () => isStarted && (await marathon.evacuations.remove(agentId)),
    () => {
      setIsFollowing(false);
      if (reactivateUrl !== undefined) location.assign(reactivateUrl);
    },
  );
  const [isForcing, setIsForcing] = useState(false);
  return (
    <>
      <div className="bar">
        <h1>{messages.title(host)}</h1>
        {data && <Phase isStarted={isStarted} isFinished={isFinished} />}
        <span className="push" />
        <Button className="writes" isPending={cancel.isPending} onClick={() => cancel.run(false)}>
          {messages.cancel}
        </Button>
        {data && !isStarted && (
          <Button className="writes" look="main" isPending={start.isPending} onClick={() => start.run(false)}>
            {messages.start(remaining)}
          </Button>
        )}
        {isStarted && !isFinished && !evacuation?.force && (
          <Button className="writes" onClick={() => setIsForcing(true)}>
            {messages.force}
          </Button>
        )}
        {isFinished && finishUrl !== undefined && (
          <a className="btn main" href={finishUrl}>
            {messages.finish}
          </a>
        )}
      </div>
      <Problem error={start.error ?? cancel.error} />
      <Problem error={error} what={messages.notLoaded}>
        {!data && <p>{messages.notLoadedAdvice}</p>}
      </Problem>
      {about && finishUrl === undefined && <Banner>{messages.noMaster}</Banner>}
      {isFollowing && !isStarted && !start.isPending && <Banner>{messages.ended}</Banner>}
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <Summary {...data} />
          <EvacuatedApps apps={data.evacuation.apps} isStarted={isStarted} />
        </MaybeStale>
      )}
      {isForcing && isStarted && (
        <ForceDialog agentId={agentId} request={request} remaining={remaining} close={() => setIsForcing(false)} />
      )}
    </>
  );
}

function Phase({ isStarted, isFinished }: { isStarted: boolean; isFinished: boolean }): ReactNode {
  if (isFinished) return <StateLabel tone="ok">{messages.finished}</StateLabel>;
  return <StateLabel tone={isStarted ? "busy" : "idle"}>{isStarted ? messages.moving : messages.planned}</StateLabel>;
}

function Summary({ isStarted, evacuation: { apps, remaining } }: Progress): ReactNode {
  if (isStarted) return <p className="hint">{remaining === 0 ? messages.finishedNote : messages.progressNote(remaining)}</p>;
  const unmovable = apps.filter(cannotMove).reduce((sum, { instances }) => sum + instances, 0);
  return (
    <>
      {unmovable > 0 && <Banner>{messages.cannotMove(unmovable)}</Banner>}
      <p className="hint">{messages.planNote}</p>
    </>
  );
}

interface ForceProps {
  readonly agentId: string;
  readonly request: EvacuationRequest;
  readonly remaining: number;
  readonly close: () => void;
}

function ForceDialog({ agentId, request, remaining, close }: ForceProps): ReactNode {
  const { isPending, error, run } = useAction(() => marathon.evacuations.put(agentId, { ...request, force: true }), close);
  return (
    <PlanDialog
      title={messages.force}
      confirm={messages.force}
      isDanger
      isPending={isPending}
      error={error}
      run={() => run(false)}
      close={close}
    >
      <p>{messages.forceWhat(remaining)}</p>
    </PlanDialog>
  );
}
