import type { LogGap, LogLine, LogQuery } from "@mesolite/api";
import { logPattern } from "@mesolite/api/log-pattern";
import { machineName } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { Chips } from "../../shared/chips.tsx";
import { span } from "../../shared/format.ts";
import { locale } from "../../shared/language.ts";
import { LogLines } from "../../shared/log-lines.tsx";
import { appendText, type LogText, maxLineChars, noText } from "../../shared/log-text.ts";
import { Problem } from "../../shared/problem.tsx";
import { SearchBox } from "../../shared/search-box.tsx";
import { marathon } from "../client.ts";
import { instanceName } from "../instance-name.ts";
import { projectMessages as texts } from "./messages.ts";

const periods = [1, 24, 7 * 24].map((hours) => ({ value: String(hours), text: span(hours * 3_600_000) }));
const [firstLines, maxLines] = [500, 8_000];
/** Long lines share this many characters, because a browser needs seconds to lay out more. */
const maxLongChars = 2_000_000;
const timeFormat = new Intl.DateTimeFormat(locale, {
  month: "short",
  day: "numeric",
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  hourCycle: "h23",
});

/** Searches what all present and past instances of an app or project have written. */
export function LogSearch({ app }: { app: string }): ReactNode {
  const [typed, setTyped] = useState({ grep: "", hours: "24", until: "" });
  const [asked, setAsked] = useState(() => ({ ...typed, last: firstLines, atMs: Date.now() }));
  const [isFollowing, follow] = useState(true);
  const ask = (next: typeof typed): void => {
    setTyped(next);
    setAsked({ ...next, last: firstLines, atMs: Date.now() });
    follow(true);
  };
  const { grep, hours, last, atMs } = asked;
  const until = Date.parse(asked.until) || undefined;
  const query = { app, grep, ignoreCase: true, until, last, since: Math.max(0, (until ?? atMs) - Number(hours) * 3_600_000) };
  // A search reads the logs of all machines, so only the user repeats it.
  const { data, error, isPending } = useQuery({
    queryKey: ["logs", query, atMs],
    queryFn: ({ signal }) => search(query, signal),
    staleTime: "static",
    gcTime: 0,
  });
  return (
    <section className="app-log whole">
      <form
        className="bar log-bar"
        onSubmit={(event) => {
          event.preventDefault();
          ask(typed);
        }}
      >
        <Chips label={texts.period} chips={periods} value={hours} choose={(next) => ask({ ...typed, hours: next })} />
        <label className="field log-until">
          {texts.until}
          <input
            type="datetime-local"
            value={typed.until}
            onChange={({ currentTarget }) => setTyped({ ...typed, until: currentTarget.value })}
          />
        </label>
        <SearchBox
          className="push"
          label={texts.pattern}
          value={typed.grep}
          change={(next) => setTyped({ ...typed, grep: next })}
        />
        <Button type="submit" isPending={isPending}>
          {texts.search}
        </Button>
      </form>
      <Problem error={error} />
      {data?.gaps.map((text) => (
        <p key={text} className="hint">
          {text}
        </p>
      ))}
      {data?.isCut &&
        (last < maxLines ? (
          <Button className="log-earlier" isSmall onClick={() => setAsked({ ...asked, last: 4 * last })}>
            {texts.earlier}
          </Button>
        ) : (
          <p className="hint">{texts.newest(last)}</p>
        ))}
      <LogLines
        log={data?.log ?? noText}
        label={app}
        search={grep}
        current={undefined}
        isWrapped
        isFollowing={isFollowing}
        follow={follow}
        empty={isPending ? texts.searching : error ? "" : texts.noLines}
      />
    </section>
  );
}

async function search(query: LogQuery, signal: AbortSignal): Promise<{ log: LogText; gaps: readonly string[]; isCut: boolean }> {
  const [lines, gaps]: [LogLine[], LogGap[]] = [[], []];
  for await (const record of marathon.logs({ ...query, signal })) {
    lines.push(...(record.lines ?? []));
    gaps.push(...(record.gaps ?? []));
  }
  const isCut = lines.length === query.last;
  const fromMs = isCut ? (lines.at(-1)?.atMs ?? 0) : 0;
  const maxChars = Math.max(maxLineChars, maxLongChars / lines.filter(({ text }) => text.length > maxLineChars).length);
  const lineOf = ({ atMs, isEstimated, taskId, host, text }: LogLine): string => {
    const service = taskId.replace(/\.(?:instance|marathon)-.*/, "").slice(query.app.length);
    const source = [service, instanceName(taskId), machineName(host)].filter(Boolean).join(" ");
    return `\x1b[0;2m${isEstimated ? "≤ " : ""}${timeFormat.format(atMs)} ${source}\x1b[0m ${excerpt(text, query, maxChars)}\n`;
  };
  return {
    log: appendText(noText, lines.toReversed().map(lineOf).join(""), Infinity),
    gaps: [...new Set(gaps.filter(({ untilMs = Infinity }) => untilMs > fromMs).map(gapText))],
    isCut,
  };
}

/** Shortens a line around its first match. */
function excerpt(text: string, { grep, ignoreCase }: LogQuery, maxChars: number): string {
  if (text.length <= maxChars) return text;
  const start = Math.max(0, text.search(logPattern(grep, ignoreCase).expression) - maxChars / 2);
  return `${start > 0 ? "…" : ""}${text.slice(start, start + maxChars)}${start + maxChars < text.length ? "…" : ""}`;
}

function gapText({ reason, host, taskId = "", untilMs = 0, message = "" }: LogGap): string {
  if (reason === "expired") return texts.expired(machineName(host), timeFormat.format(untilMs));
  return reason === "rotated"
    ? texts.rotated(instanceName(taskId), timeFormat.format(untilMs))
    : texts.missing(machineName(host), message);
}
