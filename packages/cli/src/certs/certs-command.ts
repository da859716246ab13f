import { type Command, InvalidArgumentError } from "commander";
import { report } from "../report.ts";
import { writeOut } from "../terminal/print.ts";

interface Typed {
  readonly host?: readonly string[];
  readonly days: number;
}

export function addCertsCommand(program: Command): void {
  program
    .command("certs")
    .argument("<dir>", "output directory")
    .description("Create a certificate authority (CA) and TLS certificates for a test cluster")
    .option("--host <name...>", "host names and IP addresses to include, in addition to those of this machine")
    .option("--days <number>", "validity period in days", wholeDays, 365)
    .addHelpText(
      "after",
      `
Run the command again on the same directory to renew the certificates with the same CA. Running daemons reload them.
Protect the CA key like a cluster password. In production, use your organization's CA.

Example
  mesolite certs tls --host node1.lab node2.lab 10.0.0.5`,
    )
    .action((dir: string, { host = [], days }: Typed) =>
      report(async () => {
        const { writeCertificates } = await import("./certs.ts");
        writeOut(writeCertificates({ dir, hosts: host, days }, Date.now()));
      }),
    );
}

function wholeDays(text: string): number {
  const days = Number(text);
  if (Number.isInteger(days) && days > 0 && days <= 3_650) return days;
  throw new InvalidArgumentError("expected a whole number from 1 to 3650");
}
