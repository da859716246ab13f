/** The output of `init` and `join` when the machine serves. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { ClientError } from "@mesolite/client";
import { type Layout, type MachineConfig, certificateSha256, type LocalClients } from "@mesolite/member-server";
import { defaultMachineDir } from "@mesolite/member-server/layout";
import { journalPath, readWelcome } from "@mesolite/machine-setup";
import { type ClusterState, loginUrlOf, type MachineView, rebuildWarnings, suspensionWarnings } from "@mesolite/membership";
import { registerMachineContext } from "../contexts/machine-context.ts";
import { containerNetworkWarnings } from "../doctor/container-network.ts";
import { CommandError } from "../report.ts";
import { writeErr, writeOut } from "../terminal/print.ts";
import { awaitNetwork } from "./await-network.ts";

export function readyLine({ name, role, ip }: MachineConfig, { addresses }: LocalClients): string {
  return `The ${role} ${name} (${ip}) is ready in the cluster ${addresses.name}.\n`;
}

interface Requested {
  readonly isJoining: boolean;
  readonly publicAddress: string | undefined;
}

/** Prints everything in one write, so that a script that waits for "is ready" has the rest too. */
export async function announce(
  layout: Layout,
  config: MachineConfig,
  clients: LocalClients,
  { isJoining, publicAddress }: Requested,
): Promise<void> {
  if (layout.dir !== defaultMachineDir) registerContext(layout, clients.addresses.name);
  const welcome = await readWelcome(layout);
  const paragraphs = [
    ...(welcome ? [await joinCommands(config, clients, existsSync(journalPath(layout)))] : []),
    ...(config.role === "master" ? [accessText(layout, config, publicAddress, welcome?.adminPassword)] : []),
    ...(publicAddress === undefined ? [] : await savePublicAddress(config, clients, publicAddress)),
    ...(config.zookeeperId !== undefined && clients.addresses.master.length === 2 ? [twoMasters] : []),
    ...(await awaitNetwork(clients.member, config, isJoining)),
    ...(await containerNetworkWarnings(clients.member)),
    ...(config.restoredFrom && config.role === "master" ? rebuildSteps(layout) : []),
    readyLine(config, clients),
  ];
  const isPrinted = await new Promise((resolve) => writeOut(`\n${paragraphs.join("\n")}`, (error) => resolve(!error)));
  if (isPrinted) rmSync(layout.welcome, { force: true });
}

/** The steps that the administrator has yet to take after `init --restore`. */
function rebuildSteps(layout: Layout): string[] {
  const state = JSON.parse(readFileSync(layout.state, "utf8")) as ClusterState;
  return [...suspensionWarnings(state), ...rebuildWarnings(state)].map(({ text }) => `${text}.\n`);
}

const twoMasters =
  "Warning: two masters are no safer than one, because the cluster stops if either fails. Join a third master.\n";

function registerContext(layout: Layout, name: string): void {
  try {
    registerMachineContext(layout.dir, name);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    writeErr(`Warning: other commands need --dir ${layout.dir}. ${error.message}\n`);
  }
}

async function joinCommands(config: MachineConfig, { member }: LocalClients, isAdopted: boolean): Promise<string> {
  try {
    const master = await member.createJoinToken({ role: "master" });
    const agent = await member.createJoinToken({ role: "agent" });
    const [adopt, advice] = isAdopted
      ? [" --adopt", '\nOmit --adopt on a new machine. "mesolite cluster status" lists the old ones that have yet to join.']
      : ["", ""];
    return `To add a master, run this on another machine. Three masters tolerate the failure of one, but two are less reliable than one.

  sudo mesolite join ${master.token}${adopt}${config.zookeeperId === undefined ? " --external-zk" : ""}

To add a machine that only runs tasks:

  sudo mesolite join ${agent.token}${adopt}

These tokens expire at ${new Date(agent.expiresAtMs).toISOString().slice(0, 16).replace("T", " ")} UTC. "mesolite join-token" creates new ones.${advice}
`;
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return `The join tokens could not be created: ${error.message}. Run "mesolite join-token master" or "mesolite join-token agent".\n`;
  }
}

/** A new machine has already joined with the address, but one that is set up again has not. @returns a warning */
async function savePublicAddress({ name }: MachineConfig, { cluster }: LocalClients, publicAddress: string): Promise<string[]> {
  try {
    await cluster.call("POST /machines/{name}/public-address", { params: { name }, body: { publicAddress } });
    return [];
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return [
      `Warning: the public address was not saved: ${error.message}. Run "mesolite cluster public-address ${name} ${publicAddress}".\n`,
    ];
  }
}

function accessText(
  layout: Layout,
  config: MachineConfig,
  requested: string | undefined,
  adminPassword: string | undefined,
): string {
  const { masters } = JSON.parse(readFileSync(layout.view, "utf8")) as MachineView;
  const publicAddress = requested ?? masters.find(({ id }) => id === config.id)?.publicAddress;
  const url = loginUrlOf({ ...config, publicAddress });
  const hint = publicAddress === undefined ? " (any address that leads to this port works)" : "";
  const account =
    adminPassword === undefined
      ? ""
      : `User:     admin\nPassword: ${adminPassword}\n\nSave the password now. It is not shown again.\n`;
  return `To use the cluster from another computer${hint}:

  mesolite login ${url} --ca-hash sha256:${certificateSha256(readFileSync(layout.ca, "utf8"))}

Web UI:   ${url}
${account}`;
}
