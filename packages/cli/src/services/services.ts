import { idOf } from "../change/find-app.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";
import { appliedLines, certificateTable, serviceDetails, serviceTable } from "./services-report.ts";

export function showServices(name: string | undefined, options: Addresses & ListingOptions): Promise<void> {
  return showListing(options, () => serviceListing(name, options));
}

async function serviceListing(name: string | undefined, { marathon, json }: Addresses & ListingOptions): Promise<Listing> {
  const id = name === undefined || name === "/" ? undefined : idOf(name);
  const services = await optional(marathonAt(marathon).services.list(id === undefined ? {} : { app: id }));
  if (!services)
    throw new CommandError(
      'This Marathon cannot list services: it is Apache Marathon, or an older release of Mesolite. Run "mesolite ps" to list the tasks.',
    );
  if (services.length === 0 && id !== undefined)
    throw new CommandError(`No app or pod matches ${id}. Run "mesolite services" to list them.`);
  const listing = { json: services, isCompact: true, empty: "There are no apps or pods." };
  if (json || services.length === 0) return { ...listing, text: () => "" };
  const named = services.find((service) => service.id === id);
  const certificates = (await bestEffort(marathonAt(marathon).certificates.list())) ?? [];
  return {
    ...listing,
    // `--watch` compares this value, so it must have everything that the text shows.
    json: { services, certificates },
    text: () =>
      (named ? serviceDetails(named) : serviceTable(services)) + certificateTable(certificates, named ? [named] : services),
  };
}

/** Prints the addresses and problems of the services that `apply` has deployed. An older Marathon has none. */
export async function printAppliedServices(marathon: string, isOurs: (id: string) => boolean): Promise<void> {
  for (const service of (await bestEffort(marathonAt(marathon).services.list())) ?? []) {
    if (!isOurs(service.id)) continue;
    const { addresses, warnings } = appliedLines(service);
    for (const line of addresses) await print(`${line}\n`);
    for (const line of warnings) writeErr(`${line}\n`);
  }
}
