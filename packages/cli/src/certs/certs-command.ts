import { type Command, InvalidArgumentError } from "commander";
import { report } from "../report.ts";
import { writeOut } from "../terminal/print.ts";

interface Typed {
  readonly host?: readonly string[];
  readonly days: number;
}

/** Adds `certs`. */
export function addCertsCommand(program: Command): void {
  program
    .command("certs")
    .argument("<dir>", "where to write them")
    .description("Make certificates for a lab: an authority, and one for each daemon and for you")
    .option("--host <name...>", "names and addresses that daemons are reached by, besides those of this machine")
    .option("--days <number>", "how long they are valid", wholeDays, 365)
    .addHelpText(
      "after",
      `
Once more in the same folder it renews them, signed by the same authority; daemons that run take them over.
The authority's key is as good as a password of the cluster. For more than a lab use your company's authority.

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
