import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { rankOf } from "../logs/logs-command.ts";
import { report } from "../report.ts";
import { portForward, type PortForwardOptions } from "./port-forward.ts";

export function addPortForwardCommand(program: Command): void {
  const command = program
    .command("port-forward")
    .description("Forward local TCP ports to a running task")
    .argument("<name>", "an app, pod or job, or a task ID (or a unique part of it)")
    .argument("<ports...>", "[LOCAL:]PORT, where PORT is a number or name in the container; :PORT picks a free local port")
    .option("--address <addresses>", "the local IP addresses to listen on, separated by commas", "localhost")
    .option("--rank <rank>", "forward to this rank of a parallel job", rankOf);
  addAddresses(command)
    .addHelpText(
      "after",
      `
The command needs the permission of "mesolite exec", and runs until you press Ctrl-C. All connections go to one instance. When
that instance is replaced, new connections go to another.

Examples
  mesolite port-forward /shop/db 5432
  mesolite port-forward /shop/web 8080:http :9090`,
    )
    .action((name: string, ports: readonly string[], options: PortForwardOptions) =>
      report(() => portForward(name, ports, options)),
    );
}
