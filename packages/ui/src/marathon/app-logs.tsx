import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useDeferredValue, useEffect, useMemo, useRef, useState } from "react";
import { Button } from "../shared/button.tsx";
import { statusOf } from "../shared/http.ts";
import { numberText } from "../shared/language.ts";
import { LogLines } from "../shared/log-lines.tsx";
import { type LogText, appendText, lineText, linesWith, noText } from "../shared/log-text.ts";
import { SearchBox } from "../shared/search-box.tsx";
import { info } from "./api.ts";
import type { App } from "./app.ts";
import { marathon } from "./client.ts";
import { type LoggedTask, type Source, maxInstances, readNewLines, sourcesOf } from "./follow-instances.ts";
import { LineQueue } from "./line-queue.ts";
import { messages } from "./messages.ts";

/**
 * The output of all instances in time order, updated live, or the output of the task that failed last.
 * @param isWhole whether the log fills the page, which gives it more space and more buttons
 */
export function AppLogs({ app, isWhole = false }: { app: App; isWhole?: boolean }): ReactNode {
  const failure = useLastFailure(app.id);
  // The shown task stays the same when another one fails, so that the log of a crash loop can be read.
  const [shown, show] = useState<{ readonly appId: string; readonly task: LoggedTask }>();
  const failed = shown?.appId === app.id ? shown.task : undefined;
  return (
    <MergedLog key={`${app.id} ${failed?.id}`} app={app} failed={failed} isWhole={isWhole}>
      {(failed ?? failure) && (
        <Button
          aria-pressed={failed !== undefined}
          onClick={() => show(failed || !failure ? undefined : { appId: app.id, task: failure })}
        >
          {messages.lastFailureLog}
        </Button>
      )}
    </MergedLog>
  );
}

/** Marathon's history has the task and its agent also after a failover. */
function useLastFailure(appId: string): LoggedTask | undefined {
  const { data } = useQuery({
    queryKey: ["apps", appId, "last-failure"],
    queryFn: ({ signal }) => marathon.history({ app: appId, kind: ["failure"], limit: 1, signal }),
  });
  const { taskId, agentId } = data?.entries.at(-1) ?? {};
  return taskId === undefined || agentId === undefined ? undefined : { id: taskId, slaveId: agentId };
}

interface MergedLogProps {
  readonly app: App;
  /** The task to show instead of the app's instances. */
  readonly failed: LoggedTask | undefined;
  readonly isWhole: boolean;
  /** Additional buttons. */
  readonly children: ReactNode;
}

function MergedLog({ app, failed, isWhole, children }: MergedLogProps): ReactNode {
  const { read, isDenied } = useInstanceLogs(failed ? [failed] : (app.tasks ?? []), failed !== undefined);
  const latest = read ?? noText;
  const [paused, setPaused] = useState<LogText>();
  const [isFollowing, follow] = useState(true);
  const [isWrapped, setIsWrapped] = useState(true);
  const [typed, setTyped] = useState("");
  const search = useDeferredValue(typed);
  const log = paused ?? latest;
  const found = useMemo(() => linesWith(log, search), [log, search]);
  const count = failed ? 1 : (app.tasks?.length ?? 0);
  const scope = count > maxInstances ? messages.logOfNewest(maxInstances) : messages.logOfAll;
  const noOutput = failed ? messages.noFailureOutput : messages.noOutput;
  return (
    <section className={isWhole ? "app-log whole" : "app-log"}>
      <div className="bar log-bar">
        {!isWhole && <h2>{messages.log}</h2>}
        <span className="muted opt">{failed ? messages.logOfFailure : scope}</span>
        <span className="push" />
        {search !== "" && <span className="muted">{numberText(found.length)}</span>}
        <SearchBox label={messages.searchLog} value={typed} change={setTyped} />
        {children}
        <Button aria-pressed={paused !== undefined} onClick={() => setPaused(paused ? undefined : latest)}>
          {paused ? messages.resumeUpdates : messages.pause}
        </Button>
        <Button className="opt" aria-pressed={isWrapped} onClick={() => setIsWrapped(!isWrapped)}>
          {messages.wrap}
        </Button>
        <Button className="opt" onClick={() => save(log, `${app.id.slice(1).replaceAll("/", "_")}.log`)}>
          {messages.download}
        </Button>
      </div>
      <LogLines
        log={log}
        label={messages.logOf(app.id)}
        search={search}
        current={found.at(-1)}
        isWrapped={isWrapped}
        isFollowing={isFollowing && !paused}
        follow={follow}
        empty={count === 0 ? messages.noInstance : isDenied ? messages.logsDenied : read ? noOutput : "…"}
      />
    </section>
  );
}

const pollMs = 1000;
/** The poll interval while lines are held back; see `LineQueue`. */
const busyPollMs = 500;
/** How long the lines of the other agents wait for a slow agent. */
const slowAgentMs = 2000;
/**
 * The maximum number of concurrent log requests. Browsers allow six connections per server, and the rest of the page needs some
 * of them.
 */
const maxConcurrentReads = 2;
/** The number of existing lines to load when the page opens, divided among all files. */
const initialLines = 200;
const minInitialLines = 5;

/**
 * Polls the logs once a second while the browser tab is visible.
 * @param isComplete whether the tasks have terminated
 * @returns `read` is undefined until the first responses arrive
 */
function useInstanceLogs(
  shown: readonly LoggedTask[],
  isComplete: boolean,
): { readonly read: LogText | undefined; readonly isDenied: boolean } {
  const frameworkId = useQuery(info).data?.frameworkId;
  const ids = shown.map(({ id }) => id).join(" ");
  const tasks = useRef(shown);
  useEffect(() => {
    tasks.current = shown;
  });
  const known = useRef<ReadonlyMap<string, Source>>(new Map());
  const latest = useRef(noText);
  const queue = useRef(new LineQueue());
  const [log, setLog] = useState<LogText>();
  const [isDenied, setIsDenied] = useState(false);
  useEffect(() => {
    const showLines = (amount: "due" | "all"): void => {
      const text = queue.current.take(amount);
      if (text !== "") latest.current = appendText(latest.current, text);
      setLog(latest.current);
    };
    if (!queue.current.isEmpty) showLines("all");
    if (frameworkId === undefined || ids === "") return undefined;
    const abort = new AbortController();
    // Known instances keep their read position.
    const sources = sourcesOf(tasks.current, frameworkId).map((source) => known.current.get(source.path) ?? source);
    known.current = new Map(sources.map((source) => [source.path, source]));
    let timer: ReturnType<typeof setTimeout> | undefined;
    const maxLines = Math.max(minInitialLines, Math.floor(initialLines / sources.length));
    const readOne = async (source: Source): Promise<void> =>
      queue.current.add(await readNewLines(source, { maxLines, isComplete }, abort.signal));
    const poll = async (): Promise<void> => {
      // Other read errors are ignored: a deleted or temporarily unreadable file adds no lines.
      let isForbidden = false;
      const onError = (error: Error): void => void (isForbidden ||= statusOf(error) === 403);
      const waiting = document.hidden ? [] : [...sources];
      const readNext = async (): Promise<void> => {
        for (let next = waiting.shift(); next && !abort.signal.aborted; next = waiting.shift())
          await readOne(next).catch(onError);
      };
      timer = setTimeout(() => showLines("all"), slowAgentMs);
      await Promise.all(Array.from({ length: maxConcurrentReads }, readNext));
      if (abort.signal.aborted) return;
      clearTimeout(timer);
      showLines(latest.current === noText || isForbidden ? "all" : "due");
      setIsDenied(isForbidden);
      // Each denied request is written to the audit log.
      if (!isForbidden) timer = setTimeout(() => void poll(), queue.current.isEmpty ? pollMs : busyPollMs);
    };
    void poll();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [frameworkId, ids, isComplete]);
  return { read: log, isDenied };
}

/** Downloads the displayed lines as a file. The complete log files are in each instance's sandbox. */
function save(log: LogText, name: string): void {
  const text = log.blocks.flatMap(({ lines }) => lines.map(lineText)).join("\n");
  const url = URL.createObjectURL(new Blob([text, "\n"], { type: "text/plain" }));
  const link = Object.assign(document.createElement("a"), { href: url, download: name });
  link.click();
  URL.revokeObjectURL(url);
}
