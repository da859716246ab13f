/**
 * Serializes the plain list of apps, which clients poll, in blocks of consecutive apps. A block is reused as long as all values
 * that it was serialized from are unchanged. The values are compared on every request, so nothing has to invalidate a block.
 */
import type { TaskCounts } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type AppEmbed, appInfoText } from "./app-info.ts";
import { countTasks } from "./task-stats.ts";

/** All values that determine the text of an app that is not being deployed. */
interface Source extends TaskCounts {
  readonly app: App;
}

interface Block {
  readonly start: number;
  readonly sources: readonly Source[];
  readonly text: string;
}

/** The embeds of a list without `?embed=`. */
export const plainEmbed: ReadonlySet<AppEmbed> = new Set(["counts", "deployments"]);

/** The minimum length of a block, except for the last. It is the size of one write of the HTTP server. */
const blockChars = 64 * 1024;
/** The limits of the cache. Further blocks and longer blocks are serialized for every request. */
const maxBlocks = 256;
const maxBlockChars = 2 * blockChars;

const caches = new WeakMap<MarathonState, (Block | undefined)[]>();

/** Yields the JSON array of `apps` with `plainEmbed`. */
export function* plainListPieces(state: MarathonState, apps: readonly App[], nowMs: number): Generator<string> {
  const blocks = caches.get(state) ?? [];
  caches.set(state, blocks);
  yield "[";
  let index = 0;
  for (let start = 0; start < apps.length; index++) {
    let block = blocks[index];
    if (!block || !isCurrent(state, block, apps, start)) {
      block = serialize(state, apps, start, nowMs);
      const isReusable = block.text.length <= maxBlockChars && block.sources.every(({ app }) => isSettled(state, app));
      if (index < maxBlocks) blocks[index] = isReusable ? block : undefined;
    }
    start += block.sources.length;
    yield block.text;
  }
  blocks.length = Math.min(blocks.length, index);
  yield "]";
}

function serialize(state: MarathonState, apps: readonly App[], start: number, nowMs: number): Block {
  const sources: Source[] = [];
  const texts = start === 0 ? [] : [""]; // The empty text puts a comma before the block.
  for (let i = start, chars = 0; i < apps.length && chars < blockChars; i++) {
    const app = apps[i]!;
    const text = appInfoText(state, app, plainEmbed, nowMs);
    const { staged, running, healthy, unhealthy } = countTasks(state, app);
    sources.push({ app, staged, running, healthy, unhealthy });
    texts.push(text);
    chars += text.length;
  }
  return { start, sources, text: texts.join(",") };
}

function isCurrent(state: MarathonState, block: Block, apps: readonly App[], start: number): boolean {
  if (block.start !== start) return false;
  // A short block is filled up when apps are appended, so that the list does not degrade into many small blocks.
  if (block.text.length < blockChars && start + block.sources.length < apps.length) return false;
  return block.sources.every(({ app, staged, running, healthy, unhealthy }, i) => {
    if (app !== apps[start + i] || !isSettled(state, app)) return false;
    const now = countTasks(state, app);
    return now.staged === staged && now.running === running && now.healthy === healthy && now.unhealthy === unhealthy;
  });
}

/** Whether the text of the app depends only on its definition and its task counts. */
function isSettled({ deployments }: MarathonState, app: App): boolean {
  return !app.onEveryAgent && !app.sidecar && !deployments.hasApp(app.id);
}
