import { machineName } from "@mesolite/client";
import { Link, useParams, useSearch } from "@tanstack/react-router";
import { type ReactNode, useMemo, useState } from "react";
import { Button } from "../shared/button.tsx";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import { pageAt } from "../shared/rail.ts";
import { isGateway } from "../shared/session.ts";
import { StateLabel } from "../shared/state-label.tsx";
import { Tabs } from "../shared/tabs.tsx";
import type { Framework } from "./cluster/cluster.ts";
import { marathonOf } from "./cluster/marathon-of.ts";
import { isTerminal } from "./cluster/tasks.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { Loading } from "./loading.tsx";
import { OffersExplained } from "./offers-explained.tsx";
import { useOperatorCalls } from "./operator-call.ts";
import { frameworkState } from "./states.ts";
import { TaskTable } from "./task-table.tsx";
import { messages } from "./messages.ts";

/** The page of one framework, with its details and tasks. */
export function FrameworkPage(): ReactNode {
  const { frameworkId = "" } = useParams({ strict: false }) as { frameworkId?: string };
  const { tab = "tasks" } = useSearch({ strict: false }) as { tab?: string };
  const { cluster, revision } = useCluster();
  const { tasks } = cluster;
  const framework = cluster.frameworks.get(frameworkId);
  const own = useMemo(
    () => [...tasks.frameworkId.keys()].filter((row) => tasks.frameworkId[row] === frameworkId),
    [tasks, revision, frameworkId],
  );
  const ended = own.filter((row) => isTerminal(tasks.state[row] ?? ""));
  const running = own.filter((row) => !isTerminal(tasks.state[row] ?? ""));
  const tabs = [
    { key: "tasks", text: messages.tasks, count: running.length },
    { key: "ended", text: messages.ended, count: ended.length },
    ...(framework && framework.state !== "completed" ? [{ key: "offers", text: messages.offers }] : []),
    { key: "details", text: messages.details },
  ];
  return (
    <>
      <div className="crumbs">
        <Link to={"/frameworks" as never}>{messages.frameworks}</Link> {"/"}
      </div>
      <div className="bar tight">
        <h1>{framework?.name ?? frameworkId}</h1>
        {framework && <StateLabel tone={frameworkState(framework.state).tone}>{frameworkState(framework.state).text}</StateLabel>}
        <span className="push" />
        {framework && <WebPage url={framework.webUi} isMarathon={framework === marathonOf(cluster)} />}
        {framework && framework.state !== "completed" && <TearDown framework={framework} tasks={running.length} />}
      </div>
      <Tabs label={messages.framework} tabs={tabs} value={tab} />
      <Loading>
        {!framework && <p className="hint">{messages.noSuchFramework}</p>}
        {tab === "offers" && <OffersExplained frameworkId={frameworkId} />}
        {(tab === "tasks" || tab === "ended") && (
          <TaskTable
            cluster={cluster}
            rows={tab === "ended" ? ended : running}
            empty={messages.noSuchTasks}
            without="framework"
          />
        )}
        {tab === "details" && framework && <Details framework={framework} />}
      </Loading>
    </>
  );
}

/** The framework supplies this URL, so only http and https URLs become links. Anything else could run a script. */
function WebPage({ url, isMarathon }: { url: string; isMarathon: boolean }): ReactNode {
  if (!/^https?:\/\//.test(url)) return null;
  return (
    <a className="btn" href={isGateway && isMarathon ? pageAt(url, "/") : url} rel="noreferrer">
      {messages.webPage}
    </a>
  );
}

function Details({ framework: { id, user, host, roles, webUi, sinceMs } }: { framework: Framework }): ReactNode {
  const facts = [
    [messages.id, id],
    [messages.user, user],
    [messages.host, machineName(host)],
    [messages.role, roles.join(", ")],
    [messages.webPage, webUi],
    [messages.registered, sinceMs ? new Date(sinceMs).toLocaleString() : ""],
  ];
  return (
    <div className="card pad">
      <dl className="facts">
        {facts.map(([name, value]) => (
          <div key={name} className="fact">
            <dt>{name}</dt>
            <dd>{value || messages.none}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

function TearDown({ framework: { id, name, mayTearDown }, tasks }: { framework: Framework; tasks: number }): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const close = (): void => setIsOpen(false);
  const { run: send, isPending, error } = useOperatorCalls(close);
  return (
    <>
      <Button
        disabled={!mayTearDown}
        title={mayTearDown ? undefined : messages.needsPermission("teardown_frameworks")}
        onClick={() => setIsOpen(true)}
      >
        {messages.teardown}
      </Button>
      {isOpen && (
        <PlanDialog
          title={messages.teardownTitle(name)}
          confirm={messages.teardown}
          isDanger
          isPending={isPending}
          error={error}
          run={() => send([{ type: "TEARDOWN", teardown: { framework_id: { value: id } } }])}
          close={close}
        >
          {messages.teardownWhat(tasks)}
        </PlanDialog>
      )}
    </>
  );
}
