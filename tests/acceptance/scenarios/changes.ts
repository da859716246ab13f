import { expect } from "vitest";
import {
  addUser,
  createCluster,
  expectMembers,
  on,
  poll,
  powerOn,
  provision,
  runningIds,
  runningTasks,
  step,
  waitMs,
} from "../cluster.ts";
import { importRabbitMqImage } from "../images.ts";

const broker = "/mail/broker";
const password = "password-from-env-file";

/** Like most files, it sets neither a host name nor a machine. */
const composeFile = `services:
  broker:
    image: rabbitmq:debian
    environment: { RABBITMQ_DEFAULT_USER: mail, RABBITMQ_DEFAULT_PASS: "\${BROKER_PASSWORD}" }
    volumes: ["queues:/var/lib/rabbitmq"]
    healthcheck: { test: nc 127.0.0.1 5672 -e true, interval: 2s, retries: 100 }
volumes:
  queues:
`;

const messages = Array.from({ length: 50 }, (_, index) => `letter ${index}`);
const command = (words: string): string => `cd mail; MESOLITE_CONTEXT=ann mesolite ${words}`;
const apply = (): Promise<string> => on.laptop.run(command("apply --timeout 150secs"));

/** Runs Python on the laptop, with an AMQP `channel` on which each publication waits for the broker's confirmation. */
async function withChannel(lines: string): Promise<string> {
  const forward = on.laptop.start(`exec mesolite port-forward --context ann ${broker} 5672:5672`);
  try {
    await forward.waitForOutput("Forwarding 127.0.0.1:5672", waitMs);
    return await on.laptop.run(`python3 - <<'PYTHON'
import pika
channel = pika.BlockingConnection(pika.URLParameters("amqp://mail:${password}@127.0.0.1")).channel()
channel.confirm_delivery()
${lines}
channel.connection.close()
PYTHON`);
  } finally {
    await forward.stop();
  }
}

/** The messages are not acknowledged, so they return to the queue. */
async function expectEveryMessage(): Promise<void> {
  const output = await withChannel('while body := channel.basic_get("outbox")[2]: print(body.decode())');
  expect(output.trim().split("\n")).toEqual(messages);
}

async function expectRefused(words: string, subject: string): Promise<void> {
  const state = () => Promise.all([runningIds(broker), on.laptop.run(command(`get ${broker}`))]);
  const before = await state();
  const result = await on.laptop.attempt(command(words));
  expect(result).toEqual({ status: 1, output: expect.stringContaining("Nothing was changed") });
  expect(result.output).toContain(subject);
  expect(await state()).toEqual(before);
}

/** Creates a cluster of the master a and the agent b. */
export function changes(): void {
  step("a deployer runs RabbitMQ from a Compose project", async () => {
    await Promise.all([on.laptop.install(), provision(on.a), provision(on.b)]);
    for (const machine of [on.a, on.b]) importRabbitMqImage(machine.pathOf("/run/docker.sock"));
    await createCluster("agent", "b");
    await addUser("ann", "--role deployer --group /mail");
    on.laptop.write("mail/compose.yaml", composeFile);
    on.laptop.write("mail/.env", `BROKER_PASSWORD=${password}\n`);
    await apply();
    // Mnesia may log the outcome of a transaction after its fsync, so only the next declaration makes the queue durable.
    for (const queue of ["outbox", "other"]) await withChannel(`channel.queue_declare("${queue}", durable=True)`);
    // RabbitMQ synchronizes confirmed messages, but not every file of its first start.
    await on.laptop.run(command(`exec ${broker} -- find /var/lib/rabbitmq -exec sync {} +`));
  });

  step("RabbitMQ keeps its confirmed messages through a power cut of all machines", async () => {
    const before = await runningIds(broker);
    const persistent = "pika.BasicProperties(delivery_mode=2)";
    await withChannel(`for body in ${JSON.stringify(messages)}: channel.basic_publish("", "outbox", body, ${persistent})`);
    await Promise.all([on.a, on.b].map((machine) => machine.powerOff()));
    await Promise.all([on.a, on.b].map((machine) => powerOn(machine).then(() => machine.setUp("join"))));
    await expectMembers(["a"], ["b"]);
    const newTasks = async () => (await runningTasks(broker)).filter(({ id }) => !before.includes(id));
    await poll(newTasks).toMatchObject([{ health: "healthy" }]);
    await expectEveryMessage();
  });

  step("a new key for its volume is refused, even with --yes --force", async () => {
    on.laptop.write("mail/compose.yaml", composeFile.replaceAll("queues:", "spool:"));
    await expectRefused("apply --yes --force", "queues");
    on.laptop.write("mail/compose.yaml", composeFile);
  });

  step("an apply without .env is refused", async () => {
    await on.laptop.run("mv mail/.env mail.env");
    await expectRefused("apply --yes", "BROKER_PASSWORD");
    await on.laptop.run("mv mail.env mail/.env");
  });

  step("the project is removed and applied again, and still has its messages", async () => {
    await on.laptop.run(command("remove -r /mail"));
    await poll(runningIds).toEqual([]);
    await apply();
    await expectEveryMessage();
  });
}
