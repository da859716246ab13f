import { readPage } from "../../docs/markdown.ts";
import type { TestMachine } from "./cluster-machines.ts";

/** Runs the ufw commands of the production guide. The first 64 addresses of the machine's network count as machines. */
export async function enableFirewall(machine: TestMachine, users: string): Promise<void> {
  const rules = readPage("docs/operations/production.md")
    .blocks.filter(({ heading }) => heading === "Firewall")
    .map(({ code }) => code)
    .join("\n");
  const ranges = `MACHINES=${machine.ip.replace(/\d+$/, "0/26")} USERS=${users}`;
  await machine.run(rules.replace(/^MACHINES=.*/, ranges).replaceAll("sudo ", ""));
}
