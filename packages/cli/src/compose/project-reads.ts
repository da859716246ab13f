/** The reads that planning a project always needs. The acceptance suite counts the round trips, so it notices a missing one. */
import { labelOf, sharedImageGroup } from "@mesolite/base";
import { ImageClient } from "@mesolite/client";
import { readAhead } from "../cluster/request.ts";

/** @param id the project's ID outside any team */
export function readBeforeGroupIsKnown(id: string, marathon: string): void {
  readAhead(marathon, (client) => [
    // For `supportsDryRuns` and `fitToCluster`.
    client.info({ embed: ["hasObjections"] }),
    client.info({ embed: ["hasObjections"] }),
    client.connection.get("/v2/apps", { query: { id: `${id}/`, label: labelOf("composeService") } }),
    new ImageClient(client.connection).list({ name: sharedImageGroup }),
    // The later steps need one more connection.
    client.connection.get("/ping"),
  ]);
}

export function readGroup(id: string, marathon: string): void {
  const [, name = ""] = id.split("/");
  readAhead(marathon, ({ connection, groups, volumes }) => [
    groups.get(id),
    volumes.keptImages(id),
    volumes.list({ app: `/${name}` }),
    new ImageClient(connection).list({ name }),
  ]);
}
