import { askUrl, shownUrl } from "@mesolite/net";
import type { master } from "@mesolite/wire";
import { known, noAnswer, wantsLogin } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

/** The parts of the master's GET /slaves that are read. */
export interface Agent {
  readonly id: string;
  readonly hostname: string;
  readonly port?: number;
  /** Connected, and not deactivated. */
  readonly active?: boolean;
  readonly deactivated?: boolean;
  readonly drain_info?: { readonly state: string };
}

interface Slaves {
  readonly slaves: readonly Agent[];
  /** Known to a new master from its registry, and not back yet. */
  readonly recovered_slaves?: readonly Agent[];
}

/** More names than that help nobody. */
const mostNamed = 10;

/**
 * The agent that is called so: by its id, the end of it (S3), its host, or host:port. One that is out of reach is in no list: for it only its whole id will do.
 * @throws CommandError where none is, or several are
 */
export async function findAgent(url: string, name: string): Promise<Agent> {
  const agents = await agentsOf(url);
  const found = agents.filter((agent) => isCalled(agent, name));
  const [first] = found;
  if (first && found.length === 1) return first;
  if (/^[0-9a-f-]{36}-S\d+$/.test(name)) return { id: name, hostname: `agent ${name}` };
  const list = (some: readonly Agent[]): string => {
    const names = some.slice(0, mostNamed).map(({ id, hostname, port }) => `  ${hostname}:${port ?? 5051}  ${id}`);
    return [...names, ...(some.length > mostNamed ? [`  and ${some.length - mostNamed} more`] : [])].join("\n");
  };
  if (found.length > 1)
    throw new CommandError(`${found.length} agents match ${name}. Specify one by its ID or HOST:PORT:\n${list(found)}`);
  if (agents.length === 0) throw new CommandError(`No agent is registered at ${shownUrl(url)}`);
  throw new CommandError(`Agent ${name} not found at ${shownUrl(url)}. Registered agents:\n${list(agents)}`);
}

/** An agent as it is now; undefined while it is out of reach, or gone. */
export async function lookAt(url: string, id: string): Promise<Agent | undefined> {
  return (await agentsOf(url, `?slave_id=${encodeURIComponent(id)}`)).find((agent) => agent.id === id);
}

async function agentsOf(url: string, query = ""): Promise<readonly Agent[]> {
  const answer = await known<Slaves>(`${url}/slaves${query}`, "--master");
  if (answer === undefined)
    throw new CommandError(`${shownUrl(url)} is not a Mesos master. Set the address with --master http://HOST:PORT`);
  return [...answer.slaves, ...(answer.recovered_slaves ?? [])];
}

function isCalled({ id, hostname, port }: Agent, name: string): boolean {
  return (
    id === name || (/^S\d+$/.test(name) && id.endsWith(`-${name}`)) || [hostname, `${hostname}:${port ?? 5051}`].includes(name)
  );
}

/** Has the master do something. @returns why it does not; undefined when it has */
export async function operate(url: string, call: master.Call): Promise<string | undefined> {
  try {
    const { status, text } = await askUrl(`${url}/api/v1`, { json: JSON.stringify(call), trustsRedirects: true });
    if (status === 401) return wantsLogin(shownUrl(url), "--master", text);
    return status >= 200 && status <= 299 ? undefined : text.trim() || `the master returned ${status}`;
  } catch (error) {
    throw new CommandError(noAnswer(error, shownUrl(url), "--master"));
  }
}
