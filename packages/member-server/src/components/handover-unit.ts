/**
 * systemd starts a unit again only after its main process has exited. The main process of a daemon that hands over its ports is
 * therefore a shell, which exits when the daemon requests its successor.
 */
import { successorFdVariable } from "@mesolite/service";
import { stopTimeoutMs } from "./pid-file.ts";
import type { ProcessSpec } from "./process-spec.ts";

type Command = Pick<ProcessSpec, "command" | "args">;

/** Before version 244, systemd sends SIGINT for a restart too. */
export const handoverSettings: readonly string[] = ["KillMode=process", "KillSignal=SIGINT", "RestartKillSignal=SIGTERM"];

/** `$0` is the unit. Reading from the pipe ends when the daemon writes its request or exits. */
const script = [
  'pipe="/run/$0.pipe"; rm -f "$pipe"; mkfifo -m 600 "$pipe" || exec "$@"',
  `${successorFdVariable}=3 "$@" 3> "$pipe" & pid=$!`,
  'exec 3< "$pipe"; rm "$pipe"',
  `finish() { timeout ${stopTimeoutMs / 1_000} "$@" <&3 > /dev/null || kill -KILL $pid; exit 0; }`,
  'stop() { trap "" INT; systemctl kill --signal=INT "$0" || kill -INT $pid; finish cat; }',
  // After a downgrade, the unit has other settings, and its next process cannot take over.
  'restart() { [ "$(systemctl show --value -p KillMode "$0")" = process ] || stop; kill $pid; finish head -n 1; }',
  "trap stop INT; trap restart TERM",
  "read -r _ <&3 || wait $pid",
].join("; ");

export function handoverCommand(unit: string, { command, args }: Command): Command {
  return { command: "/bin/sh", args: ["-c", script, unit, command, ...args] };
}
