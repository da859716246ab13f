import { readFileSync } from "node:fs";
import { expect } from "vitest";
import {
  addressOf,
  addUser,
  asAdmin,
  logIn,
  loginAt,
  type Name,
  on,
  poll,
  printTime,
  provision,
  setUpPublic,
  startRepository,
  step,
  engineOfLaptop,
} from "../cluster.ts";
import { importBoxImage } from "../images.ts";

const composeFile = `services:
  db:
    image: postgres:debian
    environment: { PGDATA: /data/pg }
    volumes: [posts:/data]
    stop_signal: SIGINT
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 100 }
  migrate:
    build: app
    command: psql -1 -v ON_ERROR_STOP=1 -f /app/migrate.sql
    depends_on: { db: { condition: service_healthy } }
  web:
    build: app
    init: true
    expose: [8000]
    volumes:
      - { type: bind, source: /home/uploads, target: /uploads, x-mesolite: { backup: {} } }
    depends_on: { migrate: { condition: service_completed_successfully } }
    x-mesolite: { expose: { host: news.test }, drainSeconds: 0 }
volumes:
  posts: { x-mesolite: { backup: { beforeMigration: true } } }
`;

const asEditor = (words: string): Promise<string> => on.laptop.run(`cd news; MESOLITE_CONTEXT=editor mesolite ${words}`);
const site = (machine: Name): Promise<string> =>
  on.laptop.run(`curl -fsS --max-time 5 -H 'Host: news.test' http://${addressOf(machine)}/cgi-bin/page`);

async function release(migration: string, columns: string): Promise<void> {
  on.laptop.write("news/app/migrate.sql", migration);
  on.laptop.write("news/app/cgi-bin/page", `#!/bin/sh\necho; psql -Atc 'select ${columns} from posts' 2>&1; cat /uploads/logo\n`);
  await on.laptop.run("chmod +x news/app/cgi-bin/page");
  await asEditor("apply --timeout 150secs");
}

export function recovery(): void {
  let [repository, accessKey, secretKey, passphrase] = ["", "", "", ""];

  step("a release with a migration saves the database first, and that backup passes a verification", async () => {
    const [settings] = await Promise.all([
      startRepository(),
      engineOfLaptop(),
      asAdmin("remove -r /mail --volumes --yes"),
      addUser("editor", "--role deployer --group /news"),
    ]);
    [repository, accessKey, secretKey] = settings.map((word) => word.slice(word.indexOf("=") + 1));
    importBoxImage(on.laptop.pathOf("/run/docker.sock"));
    await asAdmin("team set news --host-path /home/uploads");
    await asAdmin(`config set ${settings.join(" ")}`);
    passphrase = await asAdmin("backup --show-passphrase");
    on.laptop.write("news/compose.yaml", composeFile.replace("beforeMigration: true", ""));
    on.laptop.write("news/app/Dockerfile", 'FROM box:debian\nCMD ["httpd", "-f", "-p", "8000", "-h", "/app"]\nCOPY . /app\n');
    await release("create table if not exists posts (title text)", "title");
    await asEditor(`exec web -- sh -c "psql -c \\"insert into posts values ('hello')\\" && echo logo > /uploads/logo"`);

    on.laptop.write("news/compose.yaml", composeFile);
    await release("alter table posts add if not exists likes int default 7", "title, likes");
    await poll(() => site("a")).toBe("hello|7\nlogo\n");
    const job = {
      id: "news.report",
      run: { cmd: "cat report.txt", cpus: 0.1, mem: 32, disk: 0, artifacts: [{ uri: "artifact:///news/report.txt" }] },
    };
    on.laptop.write("news/report.txt", "circulation");
    on.laptop.write("news/job.json", JSON.stringify(job));
    await asEditor("artifact put report.txt /news/report.txt");
    await asEditor("apply job.json");
    // This also saves the cluster's state, which is then newer than the database's only backup.
    await Promise.all([asEditor("volumes backup web"), asEditor("volumes verify db")]);
    expect(JSON.parse(await asEditor("volumes backups db --json"))).toMatchObject([
      { isBeforeMigration: true, release: 1, verifiedAt: expect.any(String) },
    ]);
    await asEditor("volumes download web /uploads/logo");
    expect(await on.laptop.run("cat news/logo")).toBe("logo\n");
  });

  step("all machines are erased, and the commands of the recovery page bring back a working site", async () => {
    await Promise.all([on.a.powerOff(), on.b.powerOff(), provision(on.rescue)]);
    const page = readFileSync(new URL("../../../docs/operations/recovery.md", import.meta.url), "utf8");
    const [, variables, words] = /^(export AWS_[^#]*).*\nsudo -E mesolite (init --restore s3:.*)/m.exec(page);
    on.rescue.write("passphrase", passphrase);
    on.rescue.exports = variables.replace("…", accessKey).replace("…", secretKey);
    const startedMs = Date.now();
    await setUpPublic("rescue", `${words.replace(/s3:\S+/, repository)} --passphrase-file passphrase`);
    await expect(logIn("editor", loginAt(addressOf("rescue")))).rejects.toThrow("mesolite user resume editor");
    await on.rescue.run(/^sudo (mesolite user resume --all)/m.exec(page)[1]);
    await logIn("editor", loginAt(addressOf("rescue")));
    // The cluster would otherwise wait two minutes for the agent machine.
    await on.rescue.run(/^mesolite cluster remove NAME --yes/m.exec(page)[0].replace("NAME", "b"));
    const pages = new Set<string>();
    await poll(async () => pages.add(await site("rescue"))).toContain("hello|7\nlogo\n");
    printTime("From init --restore until the site works", startedMs);
    expect([...pages]).toHaveLength(1);
    await poll(() => asEditor("artifact get /news/report.txt restored.txt; cat restored.txt")).toContain("circulation");
    expect(await on.rescue.run("mesolite cluster status")).toContain("mesolite cluster confirm-rebuild");
    await on.rescue.run(`${/^sudo (mesolite cluster confirm-rebuild)/m.exec(page)[1]} --yes`);
    expect(await on.rescue.run("mesolite cluster status")).not.toContain("confirm-rebuild");
  });
}
