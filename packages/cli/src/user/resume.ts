import type { ResumeRequest, Suspension } from "@mesolite/api";
import type { Command } from "commander";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { print } from "../terminal/print.ts";

const reasons: Readonly<Record<Suspension["reason"], string>> = {
  withdrawn: "removed or changed before a restore",
  rebuild: "rebuild",
  passwordReset: "password reset",
  provider: "identity provider",
};

/** Adds a column to a table of users or tokens, if one of them is suspended. @param table has a heading, and a row for each account */
export function withSuspensions(
  table: readonly string[][],
  accounts: readonly { suspension?: Suspension | undefined }[],
): string[][] {
  if (!accounts.some(({ suspension }) => suspension)) return [...table];
  const cells = [
    "STATE",
    ...accounts.map(({ suspension }) => (suspension ? `suspended (${reasons[suspension.reason]})` : "active")),
  ];
  return table.map((row, index) => [...row, cells[index] ?? ""]);
}

export async function resume(command: Command, body: ResumeRequest): Promise<void> {
  const result = await clusterRequest(clusterClientOf(command).call("POST /resume", { body }));
  if (command.opts<{ json?: true }>().json) return print(`${JSON.stringify(result)}\n`);
  const { resumed, suspended } = result;
  await print(
    resumed.length > 0 ? `Resumed ${resumed.join(", ")}.\n` : "No account was resumed, because none of them is suspended.\n",
  );
  if (suspended.length > 0)
    await print(`Still suspended: ${suspended.join(", ")}. To resume these too, name them in "mesolite user resume".\n`);
}
