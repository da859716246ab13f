/**
 * Node.js sets SO_REUSEADDR on a UDP socket that it receives, after which another user could bind an unprivileged port too, and get
 * its datagrams. Node.js cannot clear the option, so Perl does.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";

const perl = "/usr/bin/perl";
/** On Linux, SOL_SOCKET is 1 and SO_REUSEADDR is 2. */
const script = 'for (3 .. $ARGV[0] + 2) { open(my $s, "<&=", $_) or exit 1; setsockopt($s, 1, 2, 0) or exit 1 }';
const socketsPerRun = 500;

export function canMakeExclusive(): boolean {
  return existsSync(perl);
}

/** Does nothing without Perl. @throws if Perl fails */
export async function makeExclusive(descriptors: readonly number[]): Promise<void> {
  for (let start = 0; start < descriptors.length && canMakeExclusive(); start += socketsPerRun) {
    const batch = descriptors.slice(start, start + socketsPerRun);
    const child = spawn(perl, ["-e", script, String(batch.length)], { env: {}, stdio: ["ignore", "ignore", "ignore", ...batch] });
    await once(child, "exit");
    if (child.exitCode !== 0) throw new Error(`${perl} has failed to clear SO_REUSEADDR on the UDP sockets`);
  }
}
