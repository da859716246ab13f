import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { span, trim } from "../shared/format.ts";
import { StateLabel, type Tone } from "../shared/state-label.tsx";
import { type Attention, attention } from "./cluster/attention.ts";
import type { Agent, Cluster } from "./cluster/cluster.ts";
import { shortAgentId } from "./states.ts";
import { messages } from "./messages.ts";

const maxShown = 8;

/** Lists the problems that need an operator's attention, most severe first, each with a link to the details. */
export function AttentionCard({ cluster }: { cluster: Cluster }): ReactNode {
  const nowMs = Date.now();
  const items = attention(cluster, nowMs);
  return (
    <section className="card pad">
      <h2>{messages.attention}</h2>
      {items.length === 0 ? (
        <span className="muted">{messages.noProblems}</span>
      ) : (
        <ol className="steps">
          {items.slice(0, maxShown).map((item, i) => {
            const { word, tone, text, to, params, search } = lineOf(item, nowMs);
            return (
              <li key={i}>
                <StateLabel tone={tone}>{word}</StateLabel>
                <span>
                  <Link to={to as never} params={params as never} search={search as never}>
                    {text}
                  </Link>
                </span>
              </li>
            );
          })}
          {items.length > maxShown && <li className="muted">{messages.andMore(String(items.length - maxShown))}</li>}
        </ol>
      )}
    </section>
  );
}

interface Line {
  readonly word: string;
  readonly tone: Tone;
  readonly text: string;
  readonly to: string;
  readonly params?: Readonly<Record<string, string>>;
  readonly search?: Readonly<Record<string, string>>;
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

function ofAgent({ id }: Pick<Agent, "id">, word: string, tone: Tone, text: string): Line {
  return { word, tone, text, to: "/agents/$agentId", params: { agentId: id } };
}

function ofTasks(word: string, text: string, q: string): Line {
  return { word, tone: "bad", text, to: "/tasks", search: { q, state: "trouble" } };
}
