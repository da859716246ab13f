import { setTimeout as sleep } from "node:timers/promises";
import type { ServiceStatus } from "@mesolite/api";
import { withPublicAddresses } from "@mesolite/client";
import type { ConvertedProject } from "@mesolite/compose";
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
    throw new CommandError('This Marathon cannot list services: it is Apache Marathon. Run "mesolite ps" to list the tasks.');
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
      (named ? serviceDetails(withPublicAddresses(named)) : serviceTable(services.map(withPublicAddresses))) +
      certificateTable(certificates, named ? [named] : services),
  };
}

/** Proxies confirm a port within milliseconds, and the largest range within a few seconds. */
const confirmTimeoutMs = 10_000;

/** Prints the addresses and problems of the services that `apply` has deployed, and returns those services. */
export async function printAppliedServices(
  marathon: string,
  isOurs: (id: string) => boolean,
  projects: readonly ConvertedProject[] = [],
): Promise<readonly ServiceStatus[]> {
  const services = await confirmedServices(marathon, isOurs);
  const reports = services.map(async (service) => {
    const project = projects.find(({ sources }) => sources.has(service.id));
    return project ? (await import("./project-addresses.ts")).projectLines(service, project) : appliedLines(service);
  });
  for (const { addresses, warnings } of await Promise.all(reports)) {
    for (const line of addresses) await print(`${line}\n`);
    for (const line of warnings) writeErr(`${line}\n`);
  }
  return services;
}

async function confirmedServices(marathon: string, isOurs: (id: string) => boolean): Promise<readonly ServiceStatus[]> {
  const untilMs = performance.now() + confirmTimeoutMs;
  for (let pauseMs = 50; ; pauseMs = Math.min(2 * pauseMs, 1_000)) {
    const services = (await bestEffort(marathonAt(marathon).services.list()))?.filter(({ id }) => isOurs(id)) ?? [];
    const isPending = services.some(({ problems }) =>
      problems.some((one) => one.code === "portNotOpen" && one.reason === "pending"),
    );
    if (!isPending || performance.now() > untilMs) return services.map(withPublicAddresses);
    await sleep(pauseMs);
  }
}
