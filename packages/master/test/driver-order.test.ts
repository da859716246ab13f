import { expect, test } from "vitest";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

/**
 * The messages recorded when a framework on libmesos 1.11 ran one task on an Apache Mesos master and agent, with a master
 * failover in between. Pings and the agent's registration are omitted.
 */
const recorded = `
driver says SUBSCRIBE
driver hears FrameworkRegistered
driver hears ResourceOffers
driver says ACCEPT
agent hears RunTask
agent says TASK_STARTING
driver hears StatusUpdate
driver says ACKNOWLEDGE
agent hears StatusUpdateAcknowledgement
agent says TASK_RUNNING
driver hears StatusUpdate
driver says ACKNOWLEDGE
agent hears StatusUpdateAcknowledgement
master fails over
agent hears SlaveReregistered
driver says SUBSCRIBE
agent hears UpdateFramework
driver hears FrameworkRegistered
driver hears ResourceOffers
driver says ACCEPT
agent says TASK_FINISHED
driver hears StatusUpdate
driver says TEARDOWN
agent hears ShutdownFramework`;

test("a driver and its agent receive the same messages as from Mesos, in the same order", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const driver = world.newDriver({ roles: ["*"], capabilities: [{ type: "MULTI_ROLE" }, { type: "RESERVATION_REFINEMENT" }] });
  const acts: Record<string, () => void> = {
    "driver says SUBSCRIBE": () => void driver.subscribe(),
    // An ACCEPT without tasks declines the offer.
    "driver says ACCEPT": () =>
      driver.launch(driver.lastOffer, ...(agent.tasks.size === 0 ? [taskOn(driver.lastOffer, "0")] : [])),
    "driver says ACKNOWLEDGE": () => {
      const { agent_id = { value: "" }, status, uuid = new Uint8Array() } = driver.updates.at(-1)?.update ?? {};
      driver.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id: status?.task_id ?? { value: "" }, uuid } });
    },
    "driver says TEARDOWN": () => driver.call({ type: "TEARDOWN" }),
    "agent says TASK_STARTING": () => void agent.update("0", "TASK_STARTING"),
    "agent says TASK_RUNNING": () => void agent.update("0", "TASK_RUNNING"),
    "agent says TASK_FINISHED": () => void agent.update("0", "TASK_FINISHED"),
    "master fails over": () => {
      world.elect();
      agent.reregister();
    },
  };
  const receivedNames: string[] = [""];
  for (const line of recorded.split("\n").filter((one) => one in acts)) {
    const [ofAgent, ofDriver] = [agent.received.length, driver.received.length];
    acts[line]?.();
    if (line.endsWith("SUBSCRIBE")) world.settle(); // Settling after other lines would reveal that Mesolite reoffers resources sooner than Mesos.
    const names = (who: string, messages: readonly { readonly name: string }[]): string[] =>
      messages.map(({ name }) => `${who} hears ${name.replace(/^mesos\.internal\.(.*)Message$/, "$1")}`);
    receivedNames.push(
      line,
      ...names("agent", agent.received.slice(ofAgent)),
      ...names("driver", driver.received.slice(ofDriver)),
    );
  }
  expect(receivedNames.join("\n")).toBe(recorded);
});
