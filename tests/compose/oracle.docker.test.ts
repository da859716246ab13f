// Runs each project under Docker Compose, and as a deployer on two machines from `init` and `join`. Both must print the same.
import { expect, test } from "vitest";
import { importBoxImage, importImages, importZooKeeperImage } from "../acceptance/images.ts";
import { importImage } from "../docker/image.ts";
import { condaPrograms } from "../support/conda.ts";
import { eventually } from "../support/eventually.ts";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { projects } from "./projects.ts";

const names = ["a", "b", "laptop", "oracle"] as const;
const programs = ["postgresql", "redis", "nginx", "prometheus", "busybox", "dnsmasq", "dig", "zookeeper", "wireguard"] as const;
const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", "docker", "micromamba", ...programs);
let scratch: ReturnType<typeof scratchDir> | undefined;
let machines: TestMachines<(typeof names)[number]>;

/** The commands of a project's steps. `reload` follows `up` after a change to a mounted file, which Compose does not notice. */
const commands = {
  compose: `up() { docker-compose "$@" up --detach --build --pull never >&2; }
    reload() { docker-compose up --detach --no-deps --force-recreate "$@" >&2; }
    inside() { docker-compose exec -T "$1" sh -c "$2"; }
    once() { docker-compose run --rm --no-deps -T "$@"; }
    down() { docker-compose --profile '*' down --volumes --timeout 1 >&2; }`,
  mesolite: `up() { mesolite apply --accept-other-files --timeout 180secs "$@" >&2; }
    reload() { :; }
    inside() { mesolite exec "/team/$PROJECT/$1" -- sh -c "$2"; }
    once() { app=$1; shift; mesolite run --app "/team/$PROJECT/$app" -- "$@"; }
    down() { mesolite remove -r --volumes --force --yes "/team/$PROJECT" >&2; }`,
  common: `soon() { for try in $(seq 60); do if said=$("$@"); then echo "$said"; return; fi; sleep 1; done; return 1; }
    get() { soon curl -fsS --max-time 5 "$@"; }`,
};

function importAll(socket: string): void {
  importImages(socket);
  importBoxImage(socket);
  importZooKeeperImage(socket);
  importImage(socket, "dnsmasq:debian", {
    programs: ["/usr/sbin/dnsmasq"],
    changes: ['ENTRYPOINT ["/usr/sbin/dnsmasq", "-d", "--user=root"]'],
  });
  importImage(socket, "prometheus:debian", {
    programs: ["/usr/bin/prometheus"],
    changes: ['ENTRYPOINT ["/usr/bin/prometheus"]', "USER 65534"],
  });
}

beforeAll(async () => {
  scratch = scratchDir("oracle");
  const mounts = { oracle: { "/run/npm/bin/docker-compose": `${condaPrograms("docker-compose", "5.5.1")}/docker-compose` } };
  machines = await openTestMachines({ directory: scratch.path, names, mounts });
  const { a, b, laptop, oracle } = machines.byName;
  for (const machine of [a, b, laptop, oracle]) {
    await machine.run("ip route add default dev eth0");
    if (machine !== oracle) await machine.install();
    const socket = await machine.startEngine();
    if (machine === laptop || machine === oracle) importAll(socket);
  }
  const { login, password, agentToken } = parseInitOutput(await a.setUp("init"));
  const logIn = (user: string, secret: string) => laptop.run(`echo ${secret} | ${login} --principal ${user} --password-stdin`);
  await logIn("admin", password);
  const user = await laptop.json<{ password: string }>("mesolite user add dev --role deployer --group /team --json");
  await eventually("the deployer logs in", () => logIn("dev", user.password));
  await laptop.run(
    "for image in $(docker images --format '{{.Repository}}:{{.Tag}}'); do mesolite image push $image; done",
    600_000,
  );
  await b.setUp(`join ${agentToken}`); // It gets the images that were pushed before it joined.
}, 1_200_000);

afterAll(async () => {
  await machines?.close();
  scratch?.remove();
});

test.for(projects)("$name: $shape", { tags: ["slow"], retry: 0, timeout: 900_000 }, async ({ name, files, steps, prints }) => {
  const { a, laptop, oracle } = machines.byName;
  async function expectOutput(tool: "compose" | "mesolite", client: TestMachine, server: TestMachine): Promise<void> {
    for (const [path, text] of Object.entries(files)) client.write(`${name}/${path}`, text);
    const start = `PROJECT=${name} SERVER=${server.ip}; exec 2> ${name}.log < /dev/null; cd ${name}; trap down EXIT`;
    const result = await client.attempt([commands[tool], commands.common, start, steps].join("\n"), 800_000);
    expect
      .soft(result, `${tool}:\n${await client.run(`cat ${name}.log`)}`)
      .toEqual({ status: 0, output: `${prints.join("\n")}\n` });
  }
  await Promise.all([expectOutput("compose", oracle, oracle), expectOutput("mesolite", laptop, a)]);
});
