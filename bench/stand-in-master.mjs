// The event stream of a master with the framework `marathon`, and the agents `cluster-S0`, `cluster-S1` and so on.
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { encodeRecord, master } from "../packages/wire/dist/index.js";

const recordOf = (event) => encodeRecord(master.Event.encode(event));

export async function startStandInMaster(tasks, agentAddresses) {
  const agents = agentAddresses.map((address, i) => ({
    agent_info: { id: { value: `cluster-S${i}` }, hostname: `agent${i}` },
    active: true,
    version: "1.12.0",
    pid: `slave(1)@${address}:5051`,
  }));
  const framework_info = { id: { value: "marathon" }, name: "marathon", user: "" };
  const frameworks = [{ framework_info, active: true, connected: true, recovered: false }];
  const get_state = { get_tasks: { tasks }, get_frameworks: { frameworks }, get_agents: { agents } };
  const subscribed = recordOf({ type: "SUBSCRIBED", subscribed: { get_state } });
  let stream;
  const respond = async (request, response) => {
    if (JSON.parse(await text(request)).type !== "SUBSCRIBE") return void response.end("{}");
    const timer = setInterval(() => response.write(recordOf({ type: "HEARTBEAT" })), 15_000);
    stream = response.on("close", () => clearInterval(timer));
    stream.write(subscribed);
  };
  const server = createServer((request, response) => void respond(request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: server.address().port,
    send: (event) => stream.write(recordOf(event)),
    close: () => server.close().closeAllConnections(),
  };
}
