import type { Problem } from "@mesolite/api";
import { ClusterClient } from "@mesolite/client";
import type { FrameworkNotices, Notice } from "@mesolite/master";
import { queryOptions, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { span, trim } from "../shared/format.ts";
import { hashOf } from "../shared/hash-of.ts";
import { clientOptions } from "../shared/http.ts";
import { numberText } from "../shared/language.ts";
import { Name } from "../shared/name.tsx";
import { pageAt } from "../shared/rail.ts";
import { isGateway } from "../shared/session.ts";
import { StateLabel, type Tone } from "../shared/state-label.tsx";
import { master } from "./client.ts";
import { type Attention, attention } from "./cluster/attention.ts";
import type { Agent, Cluster } from "./cluster/cluster.ts";
import { shortAgentId } from "./states.ts";
import { messages } from "./messages.ts";

const maxShown = 8;
/** The number of lines after a click on "and N more". */
const maxExpanded = 200;

const notices = queryOptions({
  queryKey: ["notices"],
  queryFn: ({ signal }) => master.connection.get<readonly FrameworkNotices[]>("/notices", { signal }),
  refetchInterval: 3_000,
});

const clusterProblems = queryOptions({
  queryKey: ["problems"],
  queryFn: ({ signal }) => new ClusterClient(clientOptions("..")).call("GET /problems", { signal }),
  refetchInterval: 10_000,
  enabled: isGateway,
});

/** Lists the problems that need an operator's attention, most severe first, each with a link to the details. */
export function AttentionCard({ cluster }: { cluster: Cluster }): ReactNode {
  const [limit, setLimit] = useState(maxShown);
  const { data: reports, isPending, isError } = useQuery(notices);
  const nowMs = Date.now();
  const items = attention(cluster, nowMs, reports);
  // The master has more to say about a missing machine.
  const hasLostAgent = items.some(({ kind }) => kind === "missing" || kind === "unreachable" || kind === "disconnected");
  const problems = (useQuery(clusterProblems).data?.problems ?? []).filter(
    ({ kind }) => kind !== "machineMissing" || !hasLostAgent,
  );
  const hidden = Math.max(0, items.length - limit) + (reports ?? []).reduce((sum, { omitted }) => sum + omitted, 0);
  const more = messages.andMore(numberText(hidden));
  return (
    <section className="card pad" aria-label={messages.attention}>
      <h2>{messages.attention}</h2>
      {items.length + problems.length === 0 && !isError && <span className="muted">{isPending ? "…" : messages.noProblems}</span>}
      <ol className="steps attention">
        {problems.slice(0, limit).map((problem) => (
          <Item key={problem.key} line={lineOfProblem(problem)} />
        ))}
        {items.slice(0, limit).map((item, i) => (
          <Item key={i} line={lineOf(item, nowMs)} />
        ))}
        {hidden > 0 && (
          <li className="muted">
            {limit === maxExpanded ? (
              more
            ) : (
              <button type="button" className="link" onClick={() => setLimit(maxExpanded)}>
                {more}
              </button>
            )}
          </li>
        )}
        {isError && <li className="muted">{messages.noticesFailed}</li>}
      </ol>
    </section>
  );
}

function Item({ line: { word, tone, text, to, params, search, webUi } }: { line: Line }): ReactNode {
  const page = hashOf(to, params, search);
  return (
    <li>
      <StateLabel tone={tone}>{word}</StateLabel>
      <span>
        <a href={webUi === undefined ? page : pageAt(webUi, page)}>
          <Name text={text} />
        </a>
      </span>
    </li>
  );
}

interface Line {
  readonly word: string;
  readonly tone: Tone;
  readonly text: string;
  readonly to: string;
  readonly params?: Readonly<Record<string, string>>;
  readonly search?: Readonly<Record<string, string>>;
  /** The URL of Marathon's web UI, if `to` is one of its pages. */
  readonly webUi?: string;
}

function lineOfProblem({ key, subject = "", title, page }: Problem): Line {
  const text = messages.clusterProblems(subject)[key.split(":")[0] ?? ""] ?? title;
  return { word: messages.problem, tone: "bad", text, to: page, webUi: "" };
}

function lineOf(item: Attention, nowMs: number): Line {
  switch (item.kind) {
    case "removalsPaused": {
      const { missing, total, resumesAtMs } = item.pause;
      const text = resumesAtMs === undefined ? messages.removalsPaused(missing, total) : messages.removalsResuming;
      return { word: messages.replacementPaused, tone: "bad", text, to: "/agents", search: { state: "missing" } };
    }
    case "missing": {
      const { agent, tasks } = item;
      return ofAgent(
        agent,
        messages.missingAgent,
        "bad",
        messages.missingFor(agent.host, span(Math.max(0, nowMs - agent.sinceMs)), tasks),
      );
    }
    case "unreachable": {
      const { agent, tasks } = item;
      const name = agent.host || shortAgentId(agent.id);
      const text = messages.unreachableFor(name, span(nowMs - agent.sinceMs), tasks);
      return { word: messages.unreachable, tone: "bad", text, to: "/tasks", search: { q: agent.id } };
    }
    case "disconnected":
      return ofAgent(item.agent, messages.disconnected, "bad", messages.disconnectedAgent(item.agent.host, item.tasks));
    case "notice": {
      const { notice, webUi } = item;
      const pages: Partial<Record<Notice["kind"], string>> = {
        jobFailed: "/jobs/$id",
        releaseFailed: notice.count > 0 ? "/releases/$id" : "/apps/$id",
        backupFailed: "/volumes",
        dataDiverged: "/volumes",
      };
      const to = pages[notice.kind] ?? (notice.id === "/" ? "/settings" : "/apps/$id");
      return { ...noticeText(notice, nowMs), to, params: { id: notice.id }, webUi };
    }
    case "unhealthy":
      return ofTasks(messages.unhealthy, messages.unhealthyTasks(item.name, item.tasks), item.name);
    case "failing":
      return ofTasks(messages.failing, messages.failingTasks(item.name, item.tasks), item.name);
    case "frameworkAway":
      return {
        word: messages.away,
        tone: "wait",
        text: messages.frameworkAway(item.name),
        to: "/frameworks/$frameworkId",
        params: { frameworkId: item.id },
      };
    case "held":
      return {
        word: messages.held,
        tone: "idle",
        text: messages.heldLong(item.name, trim(item.cpus), span(nowMs - item.sinceMs)),
        to: "/offers",
      };
    case "draining":
      return ofAgent(item.agent, messages.draining, "wait", messages.drainingAgent(item.agent.host, item.tasks));
    case "drained":
      return ofAgent(item.agent, messages.drained, "idle", messages.drainedAgent(item.agent.host));
  }
}

function noticeText({ kind, id, count, sinceMs, path = "" }: Notice, nowMs: number): Pick<Line, "word" | "tone" | "text"> {
  const time = span(nowMs - (sinceMs ?? nowMs));
  switch (kind) {
    case "crashing":
      return { word: messages.crashing, tone: "bad", text: messages.crashingApp(id, count) };
    case "unhealthy":
      return { word: messages.unhealthy, tone: "bad", text: messages.unhealthyTasks(id, count) };
    case "waiting":
      return {
        word: messages.waiting,
        tone: "wait",
        text: count > 0 ? messages.waitingApp(id, count, time) : messages.matchesNoAgent(id),
      };
    case "dataLost":
      return { word: messages.dataLost, tone: "bad", text: messages.lostVolume(id) };
    case "dataDiverged":
      return { word: messages.twoCopies, tone: "bad", text: messages.divergedCopy(id) };
    case "volumeFull":
      return { word: messages.lowSpace, tone: count < 100 ? "wait" : "bad", text: messages.fullVolume(id, count) };
    case "dataOutsideVolumes":
      return { word: messages.noVolume, tone: "wait", text: messages.dataOutsideVolumes(id, path) };
    case "jobFailed":
      return { word: messages.failed, tone: "bad", text: messages.failedJob(id, time) };
    case "failed":
      return { word: messages.failed, tone: "bad", text: messages.failedApp(id) };
    case "releaseFailed":
      return { word: messages.failed, tone: "bad", text: messages.failedRelease(id, count) };
    case "backupFailed":
      return { word: messages.failed, tone: "bad", text: messages.failedBackup(id) };
    case "certificate":
      return { word: messages.certificate, tone: count > 0 ? "wait" : "bad", text: messages.expiringCertificate(id, count) };
    case "promotion":
      return { word: messages.canary, tone: "wait", text: messages.canaryWaits(id) };
    case "slowDeployment":
      return { word: messages.slow, tone: "wait", text: messages.slowDeployment(id, time) };
  }
}

function ofAgent({ id }: Pick<Agent, "id">, word: string, tone: Tone, text: string): Line {
  return { word, tone, text, to: "/agents/$agentId", params: { agentId: id } };
}

function ofTasks(word: string, text: string, q: string): Line {
  return { word, tone: "bad", text, to: "/tasks", search: { q, state: "trouble" } };
}
