// @module-tag slow
// Moves, downloads and restores that go wrong, on a master and an agent from `init`.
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
  await asAdmin(`config set ${(await startRepository()).join(" ")} backup.schedule=off`);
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
