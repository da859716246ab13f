// @module-tag slow
// Moves, downloads, restores and releases that go wrong, on a master and an agent from `init`.
import { expect, vi } from "vitest";
import {
  addUser,
  asAdmin,
  createCluster,
  ipsOf,
  on,
  poll,
  provision,
  runningTasks,
  startRepository,
  step,
  useMachines,
} from "../acceptance/cluster.ts";
import { importBoxImage } from "../acceptance/images.ts";

vi.setConfig({ testTimeout: 600_000 });
useMachines(["a", "b"], ["busybox", "micromamba", "restic"]);

/** It needs the file /home/licence/key of its machine. */
const composeFile = `services:
  db:
    build: .
    init: true
    command: [sh, -ec, "cat /licence/key; while date >> /data/log; do sleep 0.5; done"]
    volumes: [data:/data, /home/licence:/licence:ro]
volumes:
  data:
`;
let repository = "";
const command = (words: string): string => `cd shop; MESOLITE_CONTEXT=ann mesolite ${words}`;
const run = (words: string) => on.laptop.run(command(words));
const expectFailure = async (words: string, text: string) =>
  expect(await on.laptop.attempt(command(words))).toEqual({ status: 1, output: expect.stringContaining(text) });
const hosts = async () => (await runningTasks("/shop/db")).map(({ host }) => host);

step("a move brings the team's stored image, and returns if the service does not start", async () => {
  await Promise.all([on.laptop.install(), on.laptop.startEngine(), provision(on.a), provision(on.b)]);
  importBoxImage(on.laptop.pathOf("/run/docker.sock"));
  await createCluster("agent", "b");
  await addUser("ann", "--role deployer --group /shop");
  repository = (await startRepository()).join(" ");
  await asAdmin(`config set ${repository} backup.schedule=off`);
  await asAdmin("team set shop --read-only-host-path /home/licence --host-path '/home/shop/%'");
  await on.b.run("mkdir /home/licence; touch /home/licence/key");
  on.laptop.write("shop/Dockerfile", "FROM box:debian\nENV BUILT=1\n");
  on.laptop.write(
    "shop/compose.yaml",
    composeFile.replace("init: true", "$&\n    x-mesolite: { constraints: [[machine, IS, b]] }"),
  );
  await run("apply");
  on.laptop.write("shop/compose.yaml", composeFile);
  await run("apply");
  await run(`exec db -- sh -c 'mkdir /data/d; echo row > "/data/d/a [1]*"; touch /data/empty; ln -s /etc /data/link'`);
  await expectFailure("volumes move db --to a --yes", "did not start on a, and returns to b");
  await poll(hosts).toEqual(ipsOf("b"));
});

step("a download has a file or a directory, follows no link, and replaces no local file", async () => {
  await run("volumes backup db");
  expect(await run("volumes download db '/data/d/a [1]*' - 2> /dev/null")).toBe("row\n");
  expect(await run("volumes download db d && tar -tf d.tar")).toContain("./a [1]*");
  await run("volumes download db empty && test -f empty");
  await expectFailure("volumes download db empty", "empty exists");
  await expectFailure("volumes download db link", "Links are not followed");
  for (const path of ["link/passwd", "d/typo"]) await expectFailure(`volumes download db ${path}`, path);
});

step("a team cannot save a host path that only a pattern allows", async () => {
  const mount = "{ type: bind, source: /home/shop/a, target: /a, x-mesolite: { backup: {} } }";
  on.laptop.write("shop/compose.yaml", composeFile.replace("data:/data,", `$& ${mount},`));
  await expectFailure("apply", "must be allowed by its exact name");
});

step("a copy that was written during a partition is reported", async () => {
  await on.a.run("mkdir -p /home/licence; touch /home/licence/key");
  on.b.setLink(false);
  await poll(() => run("volumes restore db --dry-run")).toContain("b is not reachable. Make sure that it is powered off");
  await run("volumes restore db --yes");
  expect(await run("volumes")).toContain("may still write to it");
  on.b.setLink(true);
  await poll(() => run("volumes")).toContain("WRITTEN SINCE");
  expect(await hosts()).toEqual(ipsOf("a"));
  expect((await on.laptop.attempt(command("explain db"))).output).toContain("was written after its replacement");
});

step("a verification fails if the stored data is corrupt", async () => {
  await asAdmin("config set backup.repository /var/lib/repository");
  await run("exec db -- sh -c 'head -c 1000000 /dev/urandom > /data/table'");
  await run("volumes backup db");
  await poll(() => run("volumes verify db")).toContain("can be restored");
  const packs = "find /var/lib/repository/data -type f -size +900k";
  await on.a.run(`for pack in $(${packs}); do echo corrupt | dd of=$pack bs=1 seek=500000 conv=notrunc; done`);
  await expectFailure("volumes verify db", "The verification of /shop/db");
});

const migratedFile = `services:
  db:
    build: .
    init: true
    command: [sleep, "9999"]
    volumes: [rows:/data]
  migrate: { build: ., command: [echo], depends_on: [db] }
  web:
    build: .
    init: true
    command: busybox httpd -f -p 0.0.0.0:8080 -h /
    expose: [8080]
    healthcheck: { test: "busybox nc 127.0.0.1 8080 </dev/null", interval: 1s }
    depends_on: { migrate: { condition: service_completed_successfully } }
    x-mesolite: { expose: { host: "\${COMPOSE_PROJECT_NAME}.test" } }
volumes:
  rows: { x-mesolite: { backup: { beforeMigration: true } } }
`;

step("after a project was removed with its volume, a restore does not choose the backup of its empty successor", async () => {
  await asAdmin(`config set ${repository}`);
  on.laptop.write("shop/compose.yaml", migratedFile);
  await run("remove -r /shop --volumes --yes");
  await run("apply");
  await run("exec db -- sh -c 'echo order > /data/rows'");
  const [, id] = /as backup (\w+)/.exec(await run("volumes backup db"));
  await run("remove -r /shop --volumes --yes");
  await poll(() => run("volumes")).not.toContain("/shop/rows");
  await expectFailure("volumes restore db --yes", "/shop/rows has backups");
  await run("apply");
  await expectFailure("volumes restore db --yes", `The last backup of an earlier volume is ${id}`);
  await run(`volumes restore db --backup ${id} --yes`);
  expect(await run("exec db -- cat /data/rows")).toBe("order\n");
});

step("a project that is its team's group gets the images of its staging copy, and otherwise spares it", async () => {
  on.laptop.write("shop/Dockerfile", "FROM box:debian\nENV BUILT=2\n");
  await run("apply -p staging");
  await run("apply --images-from /shop/staging");
  expect(await run("exec db -- env")).toContain("BUILT=2");
  await run("stop");
  expect(await runningTasks("/shop/staging")).toHaveLength(2);
  await run("start");
  await expectFailure("remove -r /shop --volumes --yes", "would also delete the data of /shop/staging");
});

step("apply fails if a routed service listens only on loopback, although it is healthy", async () => {
  on.laptop.write("shop/compose.yaml", migratedFile.replace("0.0.0.0", "127.0.0.1"));
  await expectFailure("apply", "/shop/web listens only on 127.0.0.1:8080");
  await run("rollback");
});

step("the staging copy's data is also spared after both projects have been removed", async () => {
  await run("remove -r /shop");
  await expectFailure("remove -r /shop --volumes --yes", "would also delete the data of /shop/staging");
  await run("remove -r /shop/staging --volumes --yes");
  await run("remove -r /shop --volumes --yes");
});
