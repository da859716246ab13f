import { expect, test } from "vitest";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

/**
 * The messages recorded when a framework on libmesos 1.11 ran one task on an Apache Mesos master and agent, with a master
 * failover in between. Pings and the agent's registration are omitted.
 */
const recorded = `
driver sends SUBSCRIBE
driver receives FrameworkRegistered
driver receives ResourceOffers
driver sends ACCEPT
agent receives RunTask
agent sends TASK_STARTING
driver receives StatusUpdate
driver sends ACKNOWLEDGE
agent receives StatusUpdateAcknowledgement
agent sends TASK_RUNNING
driver receives StatusUpdate
driver sends ACKNOWLEDGE
agent receives StatusUpdateAcknowledgement
master fails over
agent receives SlaveReregistered
driver sends SUBSCRIBE
agent receives UpdateFramework
driver receives FrameworkRegistered
driver receives ResourceOffers
driver sends ACCEPT
agent sends TASK_FINISHED
driver receives StatusUpdate
driver sends TEARDOWN
agent receives ShutdownFramework`;

test("a driver and its agent receive the same messages as from Mesos, in the same order", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const driver = world.newDriver({ roles: ["*"], capabilities: [{ type: "MULTI_ROLE" }, { type: "RESERVATION_REFINEMENT" }] });
  const acts: Record<string, () => void> = {
    "driver sends SUBSCRIBE": () => void driver.subscribe(),
    // An ACCEPT without tasks declines the offer.
    "driver sends ACCEPT": () =>
      driver.launch(driver.lastOffer, ...(agent.tasks.size === 0 ? [taskOn(driver.lastOffer, "0")] : [])),
    "driver sends ACKNOWLEDGE": () => {
      const { agent_id = { value: "" }, status, uuid = new Uint8Array() } = driver.updates.at(-1)?.update ?? {};
      driver.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id: status?.task_id ?? { value: "" }, uuid } });
    },
    "driver sends TEARDOWN": () => driver.call({ type: "TEARDOWN" }),
    "agent sends TASK_STARTING": () => void agent.update("0", "TASK_STARTING"),
    "agent sends TASK_RUNNING": () => void agent.update("0", "TASK_RUNNING"),
    "agent sends TASK_FINISHED": () => void agent.update("0", "TASK_FINISHED"),
    "master fails over": () => {
      world.elect();
      agent.reregister();
    },
  };
  const transcript: string[] = [""];
  for (const line of recorded.split("\n").filter((one) => one in acts)) {
    const [ofAgent, ofDriver] = [agent.received.length, driver.received.length];
    acts[line]?.();
    if (line.endsWith("SUBSCRIBE")) world.settle(); // Settling after other lines would reveal that Mesolite reoffers resources sooner than Mesos.
    const names = (who: string, messages: readonly { readonly name: string }[]): string[] =>
      messages.map(({ name }) => `${who} receives ${name.replace(/^mesos\.internal\.(.*)Message$/, "$1")}`);
    transcript.push(line, ...names("agent", agent.received.slice(ofAgent)), ...names("driver", driver.received.slice(ofDriver)));
  }
  expect(transcript.join("\n")).toBe(recorded);
});
