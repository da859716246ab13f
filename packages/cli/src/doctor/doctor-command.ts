import { askUrl, shownUrl } from "@mesolite/net";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../ask/addresses.ts";
import { agentSilenceMs, askAgents } from "../ask/ask-agents.ts";
import { ask, known } from "../ask/ask.ts";
import { agentUrl } from "../ask/login.ts";
import { print } from "../ask/print.ts";
import { report } from "../report.ts";
import { appPolicyWarning } from "./app-policies.ts";
import { type Checked, diagnose } from "./open-doors.ts";

interface FlagsAnswer {
  readonly flags?: Readonly<Record<string, string>>;
}

/** Adds `doctor`. */
export function addDoctorCommand(program: Command): void {
  const command = program
    .command("doctor")
    .description("List what strangers may do in a cluster, with the flags that keep them out");
  addAddresses(command)
    .addHelpText("after", "\nThe exit status is 1 where something is open.")
    .action((addresses: Addresses) =>
      report(async () => {
        const { text, hasOpenDoors } = diagnose(await examine(addresses));
        await print(text + (await appPolicyWarning(addresses.marathon)));
        if (hasOpenDoors) process.exitCode = 1;
      }),
    );
}

async function examine({ master, marathon }: Addresses): Promise<readonly Checked[]> {
  const found = await known<FlagsAnswer>(`${master}/flags`, "--master");
  return [
    { kind: "master", name: `master ${shownUrl(master)}`, flags: found?.flags, isReadable: await isReadable(master) },
    ...(await marathonsOf(marathon)),
    ...(await agentsOf(master)),
  ];
}

/** Asked as a stranger: it tells nobody whether it has --http_credentials. Where there is none, there is nothing to lock. */
async function marathonsOf(marathon: string): Promise<readonly Checked[]> {
  const url = `${marathon.replace(/^(https?:\/\/)[^/@]*@/, "$1")}/v2/info`;
  const { status } = await askUrl(url, { silenceMs: agentSilenceMs }).catch(() => ({ status: 0 }));
  if (status === 0) return [];
  const flags: Record<string, string> = status === 401 ? { http_credentials: "set" } : {};
  return [{ kind: "marathon", name: `marathon ${shownUrl(marathon)}`, flags, isReadable: await isReadable(marathon) }];
}

/** Whether a daemon speaks without TLS to others than its own machine. One with TLS may do both: its port is asked in the clear, without a password. */
async function isReadable(url: string): Promise<boolean> {
  const { protocol, hostname, host } = new URL(url);
  if (/^(127\.|localhost$|\[::1\]$)/.test(hostname)) return false;
  if (protocol === "http:") return true;
  const { status } = await askUrl(`http://${host}/health`, { silenceMs: agentSilenceMs }).catch(() => ({ status: 400 }));
  return status !== 400;
}

async function agentsOf(master: string): Promise<readonly Checked[]> {
  const answer = await known<{ slaves?: readonly { hostname: string; pid: string }[] }>(`${master}/slaves`, "--master");
  const agents = answer?.slaves ?? [];
  const told = await askAgents(agents, async ({ pid }) => {
    const url = agentUrl(master, pid.replace(/^.*@/, ""));
    const found = await ask<FlagsAnswer>(`${url}/flags`, "--master", undefined, agentSilenceMs);
    const flags = found.kind === "found" ? found.answer.flags : undefined;
    return flags && { flags, isReadable: await isReadable(url) };
  });
  return agents.map(({ hostname }, i) => ({ kind: "agent", name: `agent ${hostname}`, flags: undefined, ...told[i] }));
}
