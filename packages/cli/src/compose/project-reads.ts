/** The reads that planning a project always needs. The acceptance suite counts the round trips, so it notices a missing one. */
import { sharedImageGroup } from "@mesolite/base";
import { ImageClient } from "@mesolite/client";
import { readAhead } from "../cluster/request.ts";

export function readBeforeGroupIsKnown(marathon: string): void {
  readAhead(marathon, (client) => [
    // For `supportsDryRuns` and `fitToCluster`.
    client.info({ embed: ["hasObjections"] }),
    client.info({ embed: ["hasObjections"] }),
    client.projects.list(),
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
