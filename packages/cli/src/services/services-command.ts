import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { report } from "../report.ts";
import { addListingOptions } from "../terminal/listing.ts";
import { showServices } from "./services.ts";

export function addServicesCommand(program: Command): void {
  addListingOptions(addAddresses(program.command("services")))
    .argument("[id]", "an app or pod to show with its instances, or a group to list")
    .description("Show the addresses of apps and pods, which instances receive traffic, and why a service receives none")
    .addHelpText(
      "after",
      `
States of an instance:
  serving       it receives traffic
  starting      it is not running, or has not passed its health checks yet
  not ready     it has not passed its readiness checks
  unhealthy     it fails a health check
  draining      it finishes its requests, and is then stopped
  unreachable   its agent does not respond`,
    )
    .action((id: string | undefined, options: Parameters<typeof showServices>[1]) => report(() => showServices(id, options)));
}
