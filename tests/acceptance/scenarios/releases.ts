import { expect } from "vitest";
import type { Program } from "../../support/program.ts";
import { addressOf, addUser, on, poll, runningIds, step, engineOfLaptop } from "../cluster.ts";
import { importBoxImage, nginxTempPaths } from "../images.ts";
import { requestsOf, startLoad } from "../web.ts";

const page = (query: string): string => `#!/bin/sh
row=$(psql -Atc '${query}') || printf 'Status: 500 Failed\\r\\n'
printf '\\r\\n%s' "$(cat /etc/blog/title) $row $(cat /run/secrets/key)"
`;

/** The file names no group, and only the laptop has the base image. */
const project = {
  "compose.yaml": `services:
  db:
    image: postgres:debian
    environment: { PGDATA: /data/pg }
    volumes: [./data:/data]
    stop_signal: SIGINT
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 2s, retries: 30 }
  migrate:
    build: app
    command: psql -1 -v ON_ERROR_STOP=1 -f /app/migrate.sql
    depends_on: { db: { condition: service_healthy } }
  web:
    build: app
    init: true
    expose: [8000]
    deploy: { replicas: 2 }
    volumes: [./conf:/etc/blog:ro]
    secrets: [key]
    depends_on: { migrate: { condition: service_completed_successfully } }
    x-mesolite: { expose: { host: blog.test } }
  report:
    build: app
    command: psql -c 'insert into reports default values'
    depends_on: { migrate: { condition: service_completed_successfully } }
    x-mesolite: { schedule: "* * * * *" }
secrets:
  key: { file: key.txt }
`,
  "app/Dockerfile": `FROM box:debian
HEALTHCHECK --interval=2s --retries=30 CMD wget -qO- http://127.0.0.1:8000/cgi-bin/page
CMD httpd -p 127.0.0.1:8001 -h /app && exec /usr/sbin/nginx -e stderr -c /app/nginx.conf
COPY . /app
`,
  // nginx serves the load, which would overflow the accept queue of BusyBox's httpd whenever the machine pauses.
  "app/nginx.conf": `daemon off; master_process off; user root; pid /tmp/nginx.pid; events {}
http {
  access_log off; ${nginxTempPaths}
  server { listen 8000; root /app; location /cgi-bin/ { proxy_pass http://127.0.0.1:8001; } }
}
`,
  "app/index.html": "blog",
  "app/cgi-bin/page": page("select title from posts"),
  // Each migration fails if it runs a second time.
  "app/migrate.sql": "create table posts as select 'hello' as title; create table reports ()",
  "conf/title": "Old",
  "key.txt": "first-key",
};

function edit(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) on.laptop.write(`blog/${path}`, text);
}

const command = (words: string): string => `cd blog; MESOLITE_CONTEXT=paula mesolite ${words}`;
const asPaula = (words: string): Promise<string> => on.laptop.run(command(words));
const query = (text: string): Promise<string> => asPaula(`run --app /press/blog/web -- psql -Atc '${text}' 2> /dev/null`);

async function expectPage(text: string): Promise<void> {
  const responses = await on.laptop.run(`curl -fsS -w '\\n' -H 'Host: blog.test' 'http://${addressOf("a")}/cgi-bin/page?[1-6]'`);
  expect(responses).toBe(`${text}\n`.repeat(6));
}

/** Leaves no task. */
export function releases(): void {
  let load: Program;
  let database: string[];

  step("a deployer builds and starts a project with one command and no registry", async () => {
    importBoxImage(await engineOfLaptop());
    await addUser("paula", "--role deployer --group /press");
    edit(project);
    await asPaula("apply");
    await expectPage("Old hello first-key");
    database = await runningIds("/press/blog/db");
    expect(await asPaula("apply")).toContain("nothing to change");
  });

  step("under load, a release whose migration fails leaves the old version serving", async () => {
    load = await startLoad("blog.test", "a", "b", "c");
    const before = await runningIds("/press/blog/web");
    edit({ "app/cgi-bin/page": page("select title, likes from posts"), "app/migrate.sql": "alter table post add likes int" });
    const failed = await on.laptop.attempt(command("apply"));
    expect(failed).toEqual({ status: 1, output: expect.stringContaining('relation "post" does not exist') });
    expect(await runningIds("/press/blog/web")).toEqual(before);
    await expectPage("Old hello first-key");
  });

  step("one command releases new source, its migration, a config file and a secret", async () => {
    edit({ "app/migrate.sql": "alter table posts add likes int default 7", "conf/title": "New", "key.txt": "second-key" });
    const output = await asPaula("apply");
    expect(output).toContain("press/blog/key");
    expect(output).not.toContain("second-key");
    await expectPage("New hello|7 second-key");
  });

  step("a rollback restores the code and the config, keeps the data and the secret, and no request has failed", async () => {
    await asPaula("rollback /press/blog");
    await expectPage("Old hello second-key");
    await load.stop();
    expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
    expect(await query("select likes from posts")).toBe("7\n");
    expect(await runningIds("/press/blog/db")).toEqual(database);
  });

  step("the scheduled service has run, and another team cannot run the project's image", async () => {
    await poll(() => query("select count(*) > 0 from reports")).toBe("t\n");
    const [image] = /mesolite\.internal\/press\/[^\s"]+/.exec(await asPaula("get /press/blog/web")) ?? [];
    expect(await asPaula(`run --image ${image} -- cat /app/migrate.sql`)).toContain("create table");
    await addUser("rita", "--role deployer --group /rival");
    const refused = await on.laptop.attempt(`mesolite run --context rita --image ${image} -- cat /app/migrate.sql`);
    expect(refused.status).not.toBe(0);
    expect(refused.output).toContain("belongs to the group /press");
    await asPaula("remove -r /press/blog");
  });
}
