import { askUrl, clusterUrl } from "@mesolite/net";
import {
  type Answer as CoreAnswer,
  dataText,
  type Ending,
  endingText,
  type Explained,
  type Help,
  helpToGetOffers,
  isSearch,
  type RoleReasons,
  type Room,
  type WaitsForData,
  withRoom,
} from "@mesolite/marathon";
import { type Stderr, stderrEnd } from "./stderr-tail.ts";

/** What is read of the core's explanation of an app, and of the master's of its framework. */
interface AppExplanation extends Explained {
  readonly role: string;
  readonly scheduled: number;
  readonly frameworkId?: string;
  readonly causes: readonly Cause[];
  readonly help?: readonly Help[];
}

type Cause = Explained["causes"][number] & {
  readonly taskId?: string;
  readonly agentId?: string;
  readonly failure?: string;
  readonly stderr?: Stderr;
};

interface MasterExplanation {
  readonly atMs: number;
  readonly frameworks: readonly { readonly roles: readonly (RoleReasons & { readonly role: string })[] }[];
  /** Absent from a master of before. */
  readonly room?: Room;
}

export interface Cluster {
  readonly masterUrl: string | undefined;
  /** `host:port` of an agent. */
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  /** The `Authorization` header for master and agents. */
  readonly authorization?: string | undefined;
}

const timeoutMs = 5_000;

export function isExplainPath(method: string, path: string): boolean {
  return method === "GET" && /^\/+(?:v2\/+apps|v1\/+jobs)\/.+\/explain\/*$/.test(path);
}

/**
 * Adds what only the master and the agents know to the explanation of an app: the end of a failed task's stderr, and, in `master`, the
 * master's explanation for Marathon's role while the app has instances to launch. If the master is unreachable or has no /explain
 * (Apache Mesos), `master.problem` says so. `waitsForOffers` is false if the app waits for something else, such as a launch delay.
 */
export async function explainWithCluster(answer: CoreAnswer, cluster: Cluster): Promise<CoreAnswer> {
  if (answer.status !== 200 || typeof answer.body !== "string") return answer;
  const explanation = JSON.parse(answer.body) as Partial<AppExplanation>;
  if (!isExplanation(explanation)) return answer; // An app that is called "explain".
  const waitsForOffers = isLooking(explanation);
  const [causes, master] = await Promise.all([
    Promise.all(explanation.causes.map((cause) => withMore(cause, explanation, cluster))),
    waitsForOffers || explanation.scheduled > 0 ? askMaster(cluster, explanation) : undefined,
  ]);
  const whole = { ...explanation, causes };
  const exact = !waitsForOffers || master?.room === undefined ? whole : withRoom(whole, master.room);
  const hasNoOffers = master !== undefined && exact.causes.some(({ kind }) => kind === "noOffers");
  const more = hasNoOffers && !exact.help?.length ? { help: helpToGetOffers(whole, master.master, master.atMs) } : {};
  const reasons = isAllKnown(explanation) ? undefined : master?.master;
  return { ...answer, body: JSON.stringify({ ...exact, ...more, master: reasons, waitsForOffers }) };
}

function isExplanation(body: Partial<AppExplanation>): body is AppExplanation {
  return body.causes !== undefined && body.needs !== undefined;
}

/** An app that waits for anything else is not helped by what the master could say of offers. */
function isLooking({ causes }: AppExplanation): boolean {
  return causes.some(({ kind }) => isSearch(kind));
}

/** Whether Marathon itself knows why each agent that matches has no instance: then the master's reasons are about others. */
function isAllKnown({ causes }: AppExplanation): boolean {
  const cause = causes.find(({ kind }) => kind === "agentsWithoutInstance") as { agents?: readonly CoveredAgent[] } | undefined;
  return cause?.agents?.every(({ mismatches }) => mismatches.length > 0) === true;
}

interface CoveredAgent {
  readonly mismatches: readonly unknown[];
}

function withMore(cause: Cause, explanation: AppExplanation, cluster: Cluster): Promise<Cause> {
  switch (cause.kind) {
    case "waitsForData":
      return withPlaceOfData(cause as Cause & WaitsForData, explanation, cluster);
    case "ending":
      return withAgentAway(cause as Cause & Ending, explanation, cluster);
    default:
      return withStderr(cause, explanation.frameworkId, cluster);
  }
}

/** Of an agent that has an instance's data and does not offer it: what the master knows. */
async function withPlaceOfData(cause: Cause & WaitsForData, explanation: AppExplanation, cluster: Cluster): Promise<Cause> {
  const told =
    cause.why === "doesNotFit" || cause.why === "missing" ? undefined : await askOfAgent(cause.agentId, explanation, cluster);
  if (!told) return cause; // What Marathon knows itself is true without it.
  return { ...cause, text: told.isGone ? dataText(cause, told.text) : `${cause.text}: ${told.text}` };
}

/** Of a task that does not end: whether its agent could hear that it should. */
async function withAgentAway(cause: Cause & Ending, explanation: AppExplanation, cluster: Cluster): Promise<Cause> {
  const told = await askOfAgent(cause.agentId, explanation, cluster);
  if (told?.isGone) return { ...cause, text: endingText(cause, told.text) };
  return told?.why === "notConnected" ? { ...cause, text: endingText(cause, "is not connected to the master") } : cause;
}

interface AgentState {
  /** Not among the registered ones: `text` says where it is instead, and follows on its name. */
  readonly isGone: boolean;
  /** Else why it is not offered. */
  readonly text: string;
  readonly why?: string | undefined;
}

async function askOfAgent(
  agentId: string,
  { frameworkId = "", role }: AppExplanation,
  { masterUrl, authorization }: Cluster,
): Promise<AgentState | undefined> {
  if (masterUrl === undefined) return undefined;
  const query = new URLSearchParams({ framework_id: frameworkId, role, agent_id: agentId });
  try {
    const { status, text } = await askUrl(`${clusterUrl(masterUrl)}/explain?${query}`, { deadlineMs: timeoutMs, authorization });
    const prefix = `Agent ${agentId} `;
    if (status === 404 && text.startsWith(prefix)) return { isGone: true, text: text.slice(prefix.length).trim() };
    const told = status === 200 ? (JSON.parse(text) as AgentsExplanation).frameworks[0]?.roles[0]?.agents[0] : undefined;
    return told && { isGone: false, text: told.text, why: told.reason?.why };
  } catch {
    return undefined;
  }
}

interface AgentsExplanation {
  readonly frameworks: readonly {
    readonly roles: readonly {
      readonly agents: readonly { readonly text: string; readonly reason?: { readonly why?: string } }[];
    }[];
  }[];
}

async function withStderr(cause: Cause, frameworkId: string | undefined, cluster: Cluster): Promise<Cause> {
  const { kind, taskId, agentId } = cause;
  if (taskId === undefined || agentId === undefined || frameworkId === undefined) return cause;
  const read = (): Promise<Stderr> => stderrEnd(() => cluster.agentAddress(agentId), frameworkId, taskId, cluster.authorization);
  if (kind === "tasksFail") return { ...cause, stderr: await read() };
  if (kind !== "healthUnknown" || cause.failure !== undefined) return cause;
  // Of checks that the agent makes it tells there, also of those that do not count yet.
  const stderr = await read();
  const told = "lines" in stderr ? stderr.lines.findLast((line) => line.includes(" mesolite: ")) : undefined;
  return told === undefined ? cause : { ...cause, stderr: { lines: [told] } };
}

async function askMaster(
  { masterUrl, authorization }: Cluster,
  { role, frameworkId, needs, agents }: AppExplanation,
): Promise<{ readonly master: RoleReasons; readonly room?: Room | undefined; readonly atMs: number }> {
  const problem = (text: string): { master: RoleReasons; atMs: number } => ({
    master: { problem: text } as RoleReasons,
    atMs: 0,
  });
  if (masterUrl === undefined || frameworkId === undefined) return problem("Marathon is not registered with a master");
  const wanted = Object.entries(needs).map(([name, amount]): [string, string] => [name, String(amount)]);
  const ids = agents.map(({ agentId }) => agentId).join(",");
  const query = new URLSearchParams([["framework_id", frameworkId], ["role", role], ...wanted, ["agents", ids]]);
  const url = `${clusterUrl(masterUrl)}/explain`;
  try {
    const { status, text } = await askUrl(`${url}?${query}`, { deadlineMs: timeoutMs, authorization });
    if (status !== 200) return problem(`${url} answered ${status}: ${text.slice(0, 200)}`);
    const { frameworks, room, atMs } = JSON.parse(text) as MasterExplanation;
    const master = frameworks[0]?.roles[0];
    return master === undefined ? problem(`${url} told nothing of the framework`) : { master, room, atMs };
  } catch (error) {
    return problem(`${url} could not be asked: ${error instanceof Error ? error.message : String(error)}`);
  }
}
