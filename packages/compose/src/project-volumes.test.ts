import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { App, ImageInspection, Volume } from "@mesolite/api";
import { converted } from "../test/compose.ts";

const fixture = (name: string): string => readFileSync(new URL(`../test/compose-4ebc1bbc/${name}`, import.meta.url), "utf8");

interface Cluster {
  readonly apps?: readonly App[];
  readonly volumes?: readonly Partial<Volume>[];
  readonly images?: Readonly<Record<string, ImageInspection>>;
}

function on(text: string, { apps = [], volumes = [], images = {} }: Cluster = {}) {
  const cluster = {
    apps: new Map(apps.map((app) => [app.id, app])),
    volumes: volumes as Volume[],
    images: new Map(Object.entries(images)),
  };
  const { project, problems } = converted(text, { cluster });
  // Marathon merges the settings in `compose`.
  const result = (project?.group.apps ?? []).map((app) => ({ ...app, compose: undefined })) as unknown as readonly App[];
  const handovers = project?.handovers.map(({ from, to }) => `${from.id} ${to}`);
  return { apps: result, volumes: result.map((app) => app.container?.volumes), handovers, problems: problems.join("\n") };
}

const found = (...volumes: string[]): ImageInspection => ({ state: "found", image: { id: "i", volumes, ports: [] } });
const failed: ImageInspection = { state: "failed", message: "no route to the registry" };

test.each([
  ["{ type: bind, source: /nas, target: /a, bind: { create_host_path: false } }", false],
  ["{ type: bind, source: /nas, target: /a, bind: { create_host_path: true } }", undefined],
  ['"/nas:/a"', undefined],
  ['"nas:/a"', false],
])("the host path of %s has createHostPath %s", (mount, createHostPath) => {
  const declared = "volumes: { nas: { driver_opts: { type: none, o: bind, device: /nas } } }";
  const { volumes } = on(`services: { a: { image: a, volumes: [${mount}] } }\n${declared}`);
  expect(volumes).toEqual([[{ containerPath: "/a", hostPath: "/nas", mode: "RW", createHostPath }]]);
});

describe("a top-level volume", () => {
  const two = (declaration: string): string =>
    `services: { a: { image: a, scale: 2, volumes: [d:/a] }, b: { image: b, volumes: ["d:/b:ro,nocopy"] } }\nvolumes: { d: ${declaration} }`;

  test("is shared by services and replicas, with its name and settings", () => {
    const named = { name: "media", size: 2048, backup: { keepLast: 3 } };
    expect(on(two("{ name: media, x-mesolite: { size: 2g, backup: { keepLast: 3 } } }"))).toMatchObject({
      volumes: [
        [{ containerPath: "/a", mode: "RW", named: { ...named, copyImage: true } }],
        [{ containerPath: "/b", mode: "RO", named: { ...named, copyImage: false } }],
      ],
      handovers: [],
      problems: "",
    });
  });

  test("must exist if it is external", () => {
    const text = two("{ external: true, name: /shop/media }");
    expect(on(text).problems).toContain("error: volumes.d: the volume /shop/media does not exist");
    expect(on(text, { volumes: [{ name: "/shop/media" }] }).volumes[0]).toMatchObject([{ named: { name: "/shop/media" } }]);
  });

  test("cannot be shared with perReplica", () => {
    expect(on(two("{ x-mesolite: { perReplica: true } }")).problems).toContain('remove "perReplica" to share it');
  });
});

describe("a project that 4ebc1bbc deployed", () => {
  const text = fixture("compose.yaml");
  const { apps } = JSON.parse(fixture("group.json")) as { apps: readonly App[] };
  const mountsOf = (all: readonly App[]) =>
    all.map(({ container }) => [
      container?.docker,
      container?.volumes?.map((one) => ({ ...one, persistent: Boolean(one.persistent) })),
    ]);
  const data = { id: "v1", appId: "/shop/db", containerPath: "data", state: "in-use" } as const;
  const spool = { id: "v2", appId: "/shop/queue", containerPath: "spool", state: "in-use" } as const;
  const volumes = [data, spool, { ...spool, id: "v3" }];
  const renamed = text.replace("  db:", "  pg:");

  test("keeps its volumes if they cover those of the images", () => {
    const cluster = { apps, volumes, images: { "/shop/db": found("/data"), "/shop/cache": failed } };
    expect(mountsOf(on(text, cluster).apps)).toEqual(mountsOf(apps));
    expect(on(text, cluster).handovers).toEqual([]);
  });

  test("gets a persistent volume for its anonymous one, once the agent can copy it", () => {
    expect(on(text, { apps, volumes, images: { "/shop/cache": found() } }).apps[2]?.container).toMatchObject({
      docker: { parameters: [{ key: "tmpfs" }] },
      volumes: [{ persistent: { copyImage: true } }, { containerPath: "/cache" }],
    });
  });

  test.each([
    ["the service is renamed", renamed, "pgdata"],
    ["another service mounts the volume", text.replace("[/cache,", "[data:/in,"), "pgdata"],
    ["the file asks for it", text.replace("name: pgdata", "x-mesolite: { perReplica: false }"), "data"],
    ["the key becomes the name", text.replace(/(?<=[" ])data\b/g, "rows").replace("pgdata", "data"), "data"],
  ])("hands its data to a named volume if %s", (_, changed, name) => {
    const outdated = { ...data, id: "v0", state: "retained", retainedBecause: "moved" } as const;
    const result = on(changed, { apps, volumes: [outdated, ...volumes] });
    expect(result.handovers).toEqual([`v1 /shop/${name}`]);
    expect(result.volumes[0]).toMatchObject([{ named: { name } }, { named: { name, subPath: "logs" } }]);
  });

  test("repeats an interrupted handover, but not a finished one, and never replaces a volume in use", () => {
    const named = { name: "/shop/pgdata" };
    expect(on(renamed, { apps, volumes: [named, { ...data, state: "suspended" }] }).handovers).toEqual(["v1 /shop/pgdata"]);
    for (const file of [renamed, text]) {
      const result = on(file, { apps: on(renamed).apps, volumes: [named, { ...data, state: "retained" }] });
      expect(result.handovers).toEqual([]);
      expect(result.volumes[0]?.[0]).toHaveProperty("named");
    }
    expect(on(renamed, { apps, volumes: [{ ...named, usedBy: ["shop.dump"] }, data] }).problems).toContain(
      "which shop.dump uses",
    );
  });

  test("finds the data of a service that was removed from the file", () => {
    const cluster: Cluster = { volumes: [{ ...data, state: "retained" }] };
    expect(mountsOf(on(text, cluster).apps)[0]).toEqual(mountsOf(apps)[0]);
    expect(on(renamed, cluster).handovers).toEqual(["v1 /shop/pgdata"]);
  });

  test("does not choose among the volumes of replicas", () => {
    const changed = text.replace("  queue:", "  mq:");
    expect(on(changed, { apps, volumes }).problems).toMatch(/error: volumes.spool: .*\(v2, v3\).*Scale \/shop\/queue to 1/);
    expect(on(changed, { apps, volumes: [{ ...spool, id: "v3", state: "suspended" }, spool] }).handovers).toEqual([
      "v2 /shop/spool",
    ]);
  });
});

describe("an anonymous volume that gets a name", () => {
  const file = (mounts: string) => `services: { db: { image: db, volumes: [${mounts}] } }\nvolumes: { rows: {} }`;
  const images = { "/shop/db": found("/data") };
  const { apps } = on(file(""), { images });
  const data = {
    id: "v1",
    appId: "/shop/db",
    containerPath: apps[0]!.container!.volumes![0]!.containerPath,
    state: "in-use",
  } as const;

  test.each<[string, Cluster]>([
    ["the image declares it", { apps, images, volumes: [data] }],
    ["the file lists it", { apps: on(file("/data")).apps, volumes: [data] }],
    ["a replica has been scaled down", { apps, images, volumes: [{ ...data, id: "v2", state: "suspended" }, data] }],
    ["the project was removed", { images, volumes: [{ ...data, state: "retained", retainedBecause: "appRemoved" }] }],
  ])("hands over its data if %s", (_, cluster) => {
    expect(on(file("rows:/data/"), cluster)).toMatchObject({ handovers: ["v1 /shop/rows"], problems: "" });
  });

  test.each<[string, string, Cluster]>([
    ["the path differs", "rows:/other", { volumes: [data] }],
    ["only a part is mounted", "{ type: volume, source: rows, target: /data, volume: { subpath: a } }", { volumes: [data] }],
    ["each replica has data", "rows:/data", { volumes: [data, { ...data, id: "v2" }] }],
    ["the named volume exists", "rows:/data", { volumes: [data, { name: "/shop/rows" }] }],
    ["the service has left it", "rows:/data", { apps: on(file("/srv:/data")).apps, volumes: [{ ...data, state: "retained" }] }],
  ])("is not copied if %s", (_, mounts, cluster) => {
    expect(on(file(mounts), { apps, images, ...cluster }).handovers).toEqual([]);
  });
});

describe("the volumes of an image", () => {
  const db = (keys: string, image: ImageInspection, apps: readonly App[] = []) =>
    on(`services: { db: { image: db, ${keys} } }`, { apps, images: { "/shop/db": image } });
  const { apps } = db("", found("/data"));

  test("become persistent volumes with stable names", () => {
    expect(apps[0]?.container?.volumes).toEqual([
      { containerPath: "data-bd4741", mode: "RW", persistent: { copyImage: true } },
      { containerPath: "/data", mode: "RW", hostPath: "data-bd4741" },
    ]);
    expect(db("volumes: [/data/]", found("/data")).apps).toEqual(apps);
  });

  test.each([
    ["", "/tmp", /^$/],
    ["tmpfs: ['/data:size=1m']", "/data", /^$/],
    ["volumes: [/srv:/data/]", "/data", /^$/],
    ["x-mesolite: { keepAnonymousVolumes: false }", "/data", /^$/],
  ])("do not tie a service with '%s' and %s to a machine", (keys, path, problems) => {
    expect(db(keys, found(path)).problems).toMatch(problems);
    expect(JSON.stringify(db(keys, found(path)).apps)).not.toMatch(/persistent|keepAnonymous/);
  });

  test("stay if the inspection fails", () => {
    expect(db("", failed, apps).apps).toEqual(apps);
  });

  test.each(["deploy: { mode: global }", "x-mesolite: { autoscale: { maxInstances: 2 } }"])("are kept with '%s'", (keys) => {
    expect(db(keys, found("/data"))).toMatchObject({ volumes: [apps[0]?.container?.volumes], problems: "" });
  });

  test.each([
    ["upgradeStrategy: { maximumOverCapacity: 1 }", { upgradeStrategy: { maximumOverCapacity: 0 } }],
    ["unreachableStrategy: { inactiveAfterSeconds: 5 }", {}],
    ["acceptedResourceRoles: [shop]", {}],
    ["role: '*'", {}],
  ])("take precedence over '%s'", (setting, fields) => {
    const result = db(`x-mesolite: { ${setting} }`, found("/data"));
    expect(result.apps).toEqual([{ ...apps[0], ...fields }]);
    expect(result.problems).toMatch(/warning: .*ignored.*keepAnonymousVolumes/);
  });

  test("are found by the agent if the first inspection fails, and stay where it has put them", () => {
    const blind = db("", failed).apps;
    const holder = { containerPath: "image-volumes", persistent: { imageVolumes: [] } };
    expect(blind[0]?.container?.volumes).toMatchObject([holder]);
    expect(db("", failed, blind).apps).toEqual(blind);
    const known = db("", found("/data"), blind).apps;
    expect(known[0]?.container?.volumes).toMatchObject([{ ...holder, persistent: { imageVolumes: ["/data"] } }]);
    for (const image of [failed, found("/data")]) expect(db("", image, known).apps).toEqual(known);
    expect(db("", found(), blind).volumes).toEqual([undefined]);
    expect(db("volumes: [/srv:/data]", found("/data"), blind).problems).toMatch(/error: .*would hide/);
  });

  test("are not replaced by empty ones after a removal", () => {
    const again = (containerPath: string, image: ImageInspection) =>
      on("services: { db: { image: db } }", {
        volumes: [{ appId: "/shop/db", containerPath, state: "retained", retainedBecause: "appRemoved" }],
        images: { "/shop/db": image },
      });
    expect(again("image-volumes", found("/data")).volumes[0]).toMatchObject([{ persistent: { imageVolumes: ["/data"] } }]);
    expect(again("data-bd4741", failed).problems).toMatch(/error: .*retained/);
  });

  test("must be known before a service without volumes gets another image", () => {
    const cluster = { apps: db("", found()).apps, images: { "/shop/db": failed } };
    expect(on("services: { db: { image: db } }", cluster).apps).toEqual(cluster.apps);
    expect(on("services: { db: { image: other } }", cluster).problems).toMatch(/error: .*cannot inspect/);
    expect(on("services: { db: { image: other, x-mesolite: { keepAnonymousVolumes: true } } }", cluster).volumes[0]).toHaveLength(
      1,
    );
  });

  test("follow a new version of the image, with a warning about the data that stays behind", () => {
    const { volumes, problems } = db("", found("/rows"), apps);
    expect(volumes[0]).toMatchObject([{}, { containerPath: "/rows" }]);
    expect(problems).toContain("no longer uses its anonymous volume at /data, which is retained");
  });

  test("are created where the image is, until other agents can pull it", () => {
    const onlyOn = ["m1.lan", "m2"];
    const pinned = db("", { ...found("/data"), onlyOn }).apps;
    expect(pinned[0]?.constraints).toEqual([["hostname", "LIKE", "m1\\.lan|m2"]]);
    expect(db("", found("/data"), pinned).apps).toEqual(apps);
    expect(db("", { ...found(), onlyOn }).apps[0]).not.toHaveProperty("constraints");
  });
});
