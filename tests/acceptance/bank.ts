// A second PostgreSQL on a named volume, and the record of the transactions that pgbench has committed.
import { expect } from "vitest";
import { asAdmin, on, poll } from "./cluster.ts";
import { unixUser } from "./images.ts";

export const bankFile = (size: string): string => `name: bank
services:
  db:
    image: postgres:debian
    environment: { PGDATA: /data/postgres }
    volumes: ["accounts:/data"]
    stop_signal: SIGINT
    healthcheck: { test: pg_isready -q -h 127.0.0.1 -U postgres, interval: 2s }
    x-mesolite: { user: "${unixUser}" }
volumes:
  accounts:
    x-mesolite: { size: ${size} }
`;

/** pgbench prints the ID of a receipt only after its commit. It exits when the server stops, so a loop starts it again. */
const load = `cat > /tmp/receipt.sql <<'SQL'
insert into receipts values (gen_random_uuid()) returning id \\gset
\\shell echo :id
SQL
while [ $((runs += 1)) -lt 1000 ]; do
  pgbench -n -T 600 -R 40 -c 2 -b tpcb-like -f /tmp/receipt.sql 'host=db.bank.mesolite.internal user=postgres connect_timeout=2'
  sleep 0.5
done
`;

const committed: string[] = [];

export const inBank = async (command: string): Promise<string> =>
  (await asAdmin(`exec /bank/db -- ${command} -h 127.0.0.1 -U postgres 2>&1`)).trim();
export const bankSql = (statement: string): Promise<string> => inBank(`psql -qAt -c "${statement}"`);

/**
 * Runs pgbench from another container before, during and after `work`.
 * @param counts whether the transactions after the start of `work` must survive too
 */
export async function underPgbench(work: () => Promise<unknown>, counts = true): Promise<void> {
  on.laptop.write("load.sh", load);
  const pgbench = on.laptop.start("exec mesolite exec -i --context ann /shop/client -- sh < load.sh");
  const ids = (): string[] => pgbench.output().match(/^[\da-f-]{36}$/gm) ?? [];
  const expectCommits = () => poll(async () => ids().length).toBeGreaterThan(ids().length + 10);
  try {
    await expectCommits();
    const before = ids();
    await work();
    await expectCommits();
    committed.push(...(counts ? ids() : before));
  } finally {
    await pgbench.stop("SIGKILL");
  }
}

export async function expectEveryTransaction(): Promise<void> {
  await poll(() => bankSql("select 1")).toBe("1");
  const stored = new Set((await bankSql("select id from receipts")).split("\n"));
  expect(committed.filter((id) => !stored.has(id))).toEqual([]);
  expect(await bankSql("select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from pgbench_history)")).toBe(
    "t",
  );
}

export async function expectNoCorruption(): Promise<void> {
  expect(await inBank("pg_amcheck --install-missing --heapallindexed --parent-check --progress postgres")).toMatch(
    /relations \(100%\)/,
  );
}
