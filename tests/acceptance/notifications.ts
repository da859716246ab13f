// A webhook on the neighbour, which receives the messages of the whole cluster.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { listenOn } from "../support/machines/listen-on.ts";
import { asAdmin, on } from "./cluster.ts";

export const messages = [];
export const typesAbout = async (subject: string) => messages.filter((one) => one.subject === subject).map(({ type }) => type);

const server = createServer(
  (request, response) =>
    void json(request).then(
      (message) => response.end(void messages.push(message)),
      () => {},
    ),
);

export async function addWebhook(): Promise<void> {
  await listenOn(on.neighbour.host, 9999, server);
  await asAdmin(`notify add http://${on.neighbour.ip}:9999/`);
}

export async function removeWebhook(): Promise<void> {
  await asAdmin("notify remove cluster-json");
  server.close().closeAllConnections();
}

export const dumpJob = (status: number) => ({
  id: "ops.dump",
  run: { cmd: `echo $((6 * 7))-private >&2; exit ${status}`, cpus: 0.1, mem: 32 },
});
