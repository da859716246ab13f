import { readFile } from "node:fs/promises";
import { decodeText, splitLines } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";

/** Mesos's WHITELIST_WATCH_INTERVAL. */
const lookMs = 5_000;

/**
 * Reads the hosts in the file of --whitelist, one a line, now and every 5 s, and tells them when they are others than before. While the file can't be
 * read what was known holds; at first that is that all agents are offered, as in the original.
 * @returns what ends it, once the file has been read for the first time
 */
export async function watchWhitelist(path: string, tell: (hosts: readonly string[]) => void, log: Log): Promise<() => void> {
  let known: string | undefined;
  let problem: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  const look = async (): Promise<void> => {
    try {
      const decoded = decodeText(await readFile(path));
      if (!decoded.ok) throw new Error(decoded.error);
      const text = decoded.value;
      if (text !== known && !isOver) tell(hostsIn(text));
      known = text;
      problem = undefined;
    } catch (error) {
      const { message } = error as Error;
      const meanwhile = known === undefined ? "offering all agents" : "using the previous list";
      if (message !== problem) log.error(`--whitelist: ${message}; ${meanwhile} until the file can be read`);
      problem = message;
    }
    if (!isOver) timer = setTimeout(() => void look(), lookMs);
  };
  await look();
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}

function hostsIn(text: string): readonly string[] {
  const lines = splitLines(text).map((line) => line.trim());
  return [...new Set(lines.filter((line) => line !== ""))];
}
