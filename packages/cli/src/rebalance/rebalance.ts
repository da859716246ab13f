import { setTimeout as sleep } from "node:timers/promises";
import { isUnfinishedMove, type Move, type RebalancePlan } from "@mesolite/api";
import { ClientError, type MarathonClient } from "@mesolite/client";
import type { Addresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { ifAvailable, marathonAt, required } from "../cluster/request.ts";
import { acrossFailover } from "../drain/failover.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { instancesText, planText, progressLine } from "./rebalance-text.ts";

export interface RebalanceOptions extends Addresses, ConfirmOptions {
  readonly dryRun?: true;
  readonly json?: true;
  readonly cancel?: true;
  readonly timeout: string;
}

interface Session {
  readonly api: MarathonClient["rebalance"];
  readonly ids: readonly string[] | undefined;
  /** Prints a text for the operator. With `--json`, it goes to stderr. */
  readonly say: (text: string) => Promise<void>;
}

const pollIntervalMs = 500;

/** Prints the plan, starts its moves after a confirmation, and waits for them. Interrupting the wait does not cancel them. */
export async function rebalance(ids: readonly string[], options: RebalanceOptions): Promise<void> {
  const timeoutSeconds = timeoutSecondsOf(options.timeout);
  const session: Session = {
    api: marathonAt(options.marathon).rebalance,
    ids: ids.length > 0 ? ids : undefined,
    say: (text) => print(text, options.json ? process.stderr : process.stdout),
  };
  const { api, say } = session;
  const printJson = async (value: object): Promise<void> => {
    if (options.json) await print(`${JSON.stringify(value, null, 2)}\n`);
  };
  if (options.cancel) return printJson({ moves: await cancel(session) });

  const earlier = options.dryRun ? [] : await orFail(api.moves(session));
  const follow = (moves: readonly Move[]): Promise<Move[]> =>
    withProgress("Moving", (show) => untilFinished(session, moves, show));
  // A plan does not account for the moves in progress, so a second rebalance could overload their target agents.
  const inProgress = earlier.filter(isUnfinishedMove);
  if (inProgress.length > 0) {
    await say(`Following the ${inProgress.length === 1 ? "move" : `${inProgress.length} moves`} in progress\n`);
    const requestTimes = new Set(inProgress.map(({ requestedAt }) => requestedAt));
    const moves = await follow(earlier.filter(({ requestedAt }) => requestTimes.has(requestedAt)));
    await printJson({ moves });
    await reportResult(session, moves);
    return say("Run the command again to check for further moves\n");
  }

  const plan = await orFail(api.plan(session));
  await say(planText(plan));
  if (options.dryRun || plan.moves.length === 0) {
    if (plan.moves.length > 0) await say("Nothing was moved (--dry-run)\n");
    return printJson(plan);
  }
  await requireConfirmation(`Move ${instancesText(plan.moves.length)}?`, "Nothing was moved.", options);
  await start(session, plan, timeoutSeconds, earlier);
  await say('Moving. Ctrl-C stops waiting, and "mesolite rebalance --cancel" cancels\n');
  const moves = await follow(plan.moves);
  await printJson({ ...plan, moves });
  await reportResult(session, moves);
}

/** @throws CommandError if a move has failed or was cancelled */
async function reportResult({ say }: Session, moves: readonly Move[]): Promise<void> {
  const moved = moves.filter(({ status }) => status === "moved").length;
  if (moved < moves.length) {
    const failed = moves.find(({ status }) => status === "failed");
    const remedy = failed ? `For details, run "mesolite explain ${failed.appId}"` : "Run the command again for a new plan";
    throw new CommandError(`Moved ${moved} of ${instancesText(moves.length)}. ${remedy}`);
  }
  await say(`Moved ${instancesText(moved)}\n`);
}

/** @throws CommandError */
function timeoutSecondsOf(text: string): number {
  const parsed = typedDurationMs(text);
  if (!parsed.ok) throw new CommandError(`--timeout: ${parsed.error}`);
  if (parsed.value < 1_000 || parsed.value > 86_400_000)
    throw new CommandError(`--timeout: ${text} must be between 1 second and 1 day`);
  return parsed.value / 1000;
}

function orFail<T>(request: Promise<T>): Promise<T> {
  return required(request, ({ code, body }) =>
    code === "routeNotFound" ? "Apache Marathon does not support rebalancing" : `Cannot rebalance: ${problemText(body)}`,
  );
}

async function cancel(session: Session): Promise<readonly Move[]> {
  const { moves } = (await orFail(session.api.cancel(session))).body;
  if (moves.length > 0)
    await session.say(`Cancelled the move of ${instancesText(moves.length)}. Instances that have moved stay where they are\n`);
  const listed = await ifAvailable(session.api.moves(session));
  const stopping = listed?.filter(({ status }) => status === "stopping").length ?? 0;
  if (stopping === 1) await session.say("1 move is already stopping its old instance, and will finish\n");
  else if (stopping > 1) await session.say(`${stopping} moves are already stopping their old instances, and will finish\n`);
  else if (moves.length === 0) await session.say("There are no moves to cancel\n");
  return moves;
}

/** @param earlier the moves that Marathon listed before the plan, which can include a finished move of the same instance */
async function start(
  session: Session,
  { moves }: RebalancePlan,
  timeoutSeconds: number,
  earlier: readonly Move[],
): Promise<void> {
  const firstIn = (listed: readonly Move[]): Move | undefined =>
    listed.find(({ instanceId }) => instanceId === moves[0]?.instanceId);
  let attempts = 0;
  const send = async (): Promise<void> => {
    try {
      attempts++;
      await session.api.start({ moves: moves.map(({ instanceId, to }) => ({ instanceId, to })), timeoutSeconds });
    } catch (error) {
      // The previous leader may have stored the moves without responding.
      const isRepeated = attempts > 1 && error instanceof ClientError && error.status === 409;
      const stored = isRepeated ? firstIn(await session.api.moves(session)) : undefined;
      if (!stored || stored.requestedAt === firstIn(earlier)?.requestedAt) throw error;
    }
  };
  await orFail(acrossFailover("Marathon", send, process.stderr));
}

/** Prints the status of each move and its changes, and returns the moves once all have finished. */
async function untilFinished(session: Session, requested: readonly Move[], show: (text: string) => void): Promise<Move[]> {
  const known = new Map(requested.map((move): [string, Move] => [move.instanceId, { ...move, status: "planned" }]));
  const finished = new Set<string>();
  for (;;) {
    const listed = await orFail(acrossFailover("Marathon", () => session.api.moves(session), process.stderr));
    const current = new Map(listed.map((move) => [move.instanceId, move]));
    for (const [id, before] of known) {
      if (finished.has(id)) continue;
      const move = current.get(id);
      if (!move) throw new CommandError(`Marathon no longer lists the move of ${id}. Run the command again for a new plan`);
      if (move.status !== before.status && move.status !== "waiting") await session.say(progressLine(move));
      known.set(id, move);
      if (!isUnfinishedMove(move)) finished.add(id);
    }
    if (finished.size === known.size) return [...known.values()];
    show(`${finished.size} of ${known.size} moves finished`);
    await sleep(pollIntervalMs);
  }
}
