// Checks the daemons that the master and Marathon cannot locate. The operator names them, with one option for each service.
import { type ServiceName, services } from "@mesolite/cluster/services";
import { displayUrl, fetchText } from "@mesolite/net";
import { type Command, InvalidArgumentError } from "commander";
import { agentTimeoutMs } from "../cluster/query-agents.ts";
import { isLoopbackUrl } from "./plain-text.ts";
import type { Checked } from "./unauthenticated-access.ts";

export function addOpenPortOptions(command: Command): void {
  for (const { name, security } of services)
    if (security.openPort)
      command.option(
        `--${name} <url...>`,
        `also check "mesolite ${name}" at these URLs of its --${security.openPort.flag}`,
        addUrl,
      );
}

function addUrl(text: string, earlier: readonly string[] = []): readonly string[] {
  const url = text.includes("://") ? text : `http://${text}`;
  if (!/^https?:/.test(url) || !URL.canParse(url)) throw new InvalidArgumentError("Expected http://HOST:PORT.");
  return [...earlier, new URL(url).origin];
}

/** Requests each URL without credentials. */
export function checkOpenPorts(urlsOf: (service: ServiceName) => readonly string[] | undefined): Promise<readonly Checked[]> {
  const checks = services.flatMap(({ name: kind, security: { openPort } }) =>
    (openPort ? (urlsOf(kind) ?? []) : []).map(async (url): Promise<Checked> => {
      const daemon = { kind, name: `${kind} ${displayUrl(url)}`, flags: {} };
      if (isLoopbackUrl(url))
        return {
          ...daemon,
          unchecked: [`${daemon.name} was not checked: use the address at which other machines would reach it.`],
        };
      const { status } = await fetchText(`${url}${openPort?.path}`, { silenceMs: agentTimeoutMs }).catch(() => ({ status: 0 }));
      if (status === 200 && openPort) return { ...daemon, risks: [openPort] };
      const result = status === 0 ? "is not reachable from this machine" : `returned ${status} to a request without credentials`;
      return { ...daemon, unchecked: [`${daemon.name} ${result}.`] };
    }),
  );
  return Promise.all(checks);
}
