// The deployer's Compose project, and the record of the rows that PostgreSQL has committed.
import { expect } from "vitest";
import { asAdmin, asDeployer, on, poll } from "./cluster.ts";
import { unixUser } from "./images.ts";

/** A load of 50 requests per second needs all four instances of `web`. The volume has no size. */
export const composeFile = `name: shop
services:
  web:
    image: nginx:debian
    expose: [8080]
    x-mesolite:
      user: "${unixUser}"
      expose: { host: shop.test }
      healthChecks: [{ protocol: HTTP, path: /, intervalSeconds: 2, maxConsecutiveFailures: 30 }]
      autoscale: { minInstances: 1, maxInstances: 4, requestsPerSecond: 10, scaleDownDelaySeconds: 30 }
  db:
    image: postgres:debian
    environment: { PGDATA: /data/postgres }
    volumes: ["orders:/data"]
    healthcheck: { test: pg_isready -q -h 127.0.0.1 -U postgres, interval: 5s }
    x-mesolite: { user: "${unixUser}", constraints: [[machine, IS, b]] }
  cache:
    image: redis:debian
    command: redis-server --protected-mode no --save "" --enable-debug-command local
    ports: ["127.0.0.1:6379:6379"]
    x-mesolite: { user: "${unixUser}", constraints: [[machine, LIKE, b]] }
  client:
    image: postgres:debian
    command: sleep 100000
    stop_grace_period: 1s
    x-mesolite: { user: "${unixUser}", constraints: [[machine, UNLIKE, b]] }
volumes:
  orders:
`;

const psql = "psql 'host=db user=postgres connect_timeout=5' -qAt -v ON_ERROR_STOP=1";
const rowsPerBatch = 50_000;
const committed = { batches: [] as number[], orders: [] as string[] };
let lastBatch = 0;

/** Runs a statement from a container on another machine, which finds the database by its name. */
export const sql = async (statement: string): Promise<string> =>
  (await asDeployer(`exec /shop/client -- ${psql} -c "${statement}"`)).trim();

/** Commits about 100 MB of rows. A new table needs no write-ahead log. */
export async function addBatch(): Promise<void> {
  const batch = ++lastBatch;
  await sql(
    `create table batch${batch} as select n, repeat(md5(n::text), 60) as body from generate_series(1, ${rowsPerBatch}) n`,
  );
  committed.batches.push(batch);
}

/** Commits one row after another while `work` runs, and records each row whose commit reached the laptop. */
export async function whileOrdering(work: () => Promise<unknown>): Promise<void> {
  const insert = "insert into orders values (gen_random_uuid()) returning id \\watch 0.02";
  on.laptop.write("orders.sql", `create table if not exists orders (id uuid);\n${insert}\n`);
  const writer = on.laptop.start(`exec mesolite exec -i --context ann /shop/client -- ${psql} < orders.sql`);
  const ids = async (): Promise<string[]> => writer.output().match(/^[\da-f-]{36}$/gm) ?? [];
  try {
    await poll(async () => (await ids()).length).toBeGreaterThan(20);
    await work();
  } finally {
    await writer.stop("SIGKILL");
  }
  committed.orders.push(...(await ids()));
}

export async function expectEveryRow(): Promise<void> {
  const counts = committed.batches.map((batch) => `(select count(*) from batch${batch} where body = repeat(md5(n::text), 60))`);
  await poll(() => sql("select 1")).toBe("1");
  expect(await sql(`set jit = off; select ${counts.join(" + ")}`)).toBe(`${committed.batches.length * rowsPerBatch}`);
  const stored = new Set((await sql("select id from orders")).split("\n"));
  expect(committed.orders.filter((id) => !stored.has(id))).toEqual([]);
}

/** The databases respond to their project, have no host port, and stay closed to a neighbour that routes to them through their machine. */
export async function expectPrivate(server = on.b): Promise<void> {
  await poll(() => asAdmin("exec /shop/client -- pg_isready -h db -U postgres")).toContain("accepting connections");
  expect(await server.run("docker ps --format '{{.Ports}}'")).not.toContain("->");
  const [address] = (await asAdmin("exec /shop/db -- getent hosts db")).split(" ");
  const probe = await on.neighbour.attempt(`ip route replace ${address} via ${server.ip}; pg_isready -t 2 -h ${address}`);
  expect(probe.output).toBe(`${address}:5432 - no response\n`);
}
