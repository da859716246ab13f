/**
 * Tells when a machine's rule set or routes have changed, so that an idle daemon starts no program to list them. Node.js has no netlink
 * sockets. `nft monitor` would keep a copy of every set, and `ip monitor` would be a second process, so a few lines of Perl listen.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { toolEnv } from "./run-tool.ts";

/** `routes` includes devices and addresses. `iptables` equals `nftables`, unless the legacy backend is in use, which has no events. */
type Subject = "nftables" | "iptables" | "routes";

/**
 * Prints `r` for a change of the routes, `d` for a deleted table or rule or for lost messages, and `n` for another change of the rule set.
 * It exits when its input closes. The groups are links, and IPv4 addresses, routes, rules and settings; then NFNLGRP_NFTABLES.
 */
const listener = String.raw`
for ([0, 0x8000d1], [12, 0x40]) {
  my $s; socket $s, 16, 3, $$_[0] and bind $s, pack "SxxLL", 16, 0, $$_[1] or exit 1;
  push @sockets, $s; vec($all, fileno $s, 1) = 1;
}
$0 = "netlink-listener"; $| = vec($all, 0, 1) = 1; print "rn";
while (select($ready = $all, undef, undef, undef) >= 0 and !vec $ready, 0, 1) {
  my %seen;
  for $i (0, 1) {
    for (1 .. 1000) {
      $lost = !defined recv $sockets[$i], $head, 16, 0x40;
      last if $lost and $! == 11;
      $seen{!$i ? "r" : $lost || (unpack("x4S", $head) & 255) =~ /^[28]$/ ? "d" : "n"} = 1;
    }
  }
  print keys %seen; select undef, undef, undef, 0.2;
}`;

const restartDelayMs = 300_000;
/** Everything counts as changed after this time, in case an event was missed. */
const maxAgeMs = 300_000;

const subscribers = new Set<{ readonly onDeletion: (() => void) | undefined }>();
const counts = { rules: 0, routes: 0 };
let child: ChildProcess | undefined;
let isListening = false;

/**
 * Listens until the returned function is called. All subscribers share one process.
 * @param onDeletion called at most five times a second, also for this process's own changes
 */
export function followKernelChanges(onDeletion?: () => void): () => void {
  const subscriber = { onDeletion };
  subscribers.add(subscriber);
  listen();
  return () => {
    if (!subscribers.delete(subscriber) || subscribers.size > 0) return;
    child?.kill();
    [child, isListening] = [undefined, false];
  };
}

function listen(): void {
  if (child || subscribers.size === 0 || process.getuid?.() !== 0) return;
  try {
    const started = (child = spawn("perl", ["-e", listener], { env: toolEnv, stdio: ["pipe", "pipe", "ignore"] }));
    started.on("error", () => {}).once("close", () => started === child && restartLater());
    started.stdout.setEncoding("latin1").on("data", (letters: string) => started === child && record(letters));
    for (const handle of [started, started.stdin as Socket, started.stdout as Socket]) handle.unref();
  } catch {
    restartLater(); // The machine is out of memory or descriptors.
  }
}

function restartLater(): void {
  [child, isListening] = [undefined, false];
  setTimeout(listen, restartDelayMs).unref();
}

function record(letters: string): void {
  isListening = true;
  if (letters.includes("r")) counts.routes++;
  if (/[nd]/.test(letters)) counts.rules++;
  if (letters.includes("d")) for (const { onDeletion } of subscribers) onDeletion?.();
}

/** One reader's position in the changes. */
export class KernelChanges {
  readonly #subject: Subject;
  #seen: { readonly count: number; readonly atMs: number } | undefined;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  /** Whether the subject may have changed since the previous call. Always true while this process does not follow the changes. */
  take(): boolean {
    const [count, atMs] = [this.#subject === "routes" ? counts.routes : counts.rules, performance.now()];
    const hasEvents = isListening && !(this.#subject === "iptables" && usesLegacyIptables());
    if (hasEvents && this.#seen?.count === count && atMs - this.#seen.atMs < maxAgeMs) return false;
    this.#seen = { count, atMs };
    return true;
  }

  /** Makes the next `take` return true, as after a failed repair. */
  reset(): void {
    this.#seen = undefined;
  }
}

function usesLegacyIptables(): boolean {
  try {
    return readFileSync("/proc/net/ip_tables_names", "latin1").includes("filter");
  } catch {
    return false;
  }
}
