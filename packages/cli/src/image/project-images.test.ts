import { readFileSync, writeFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import type { ImageInspection } from "@mesolite/api";
import { imageDetailsOf, storedImageId } from "@mesolite/base";
import { convertCompose, type DeployedApp } from "@mesolite/compose";
import { expect, onTestFinished, test, vi } from "vitest";
import { savedArchive } from "../../test/saved-image.ts";
import { serve } from "../../test/serve.ts";
import { serviceBuild } from "../../test/service-build.ts";
import type { ImageOptions } from "./image-options.ts";
import { pushImage } from "./images.ts";
import { chooseImages } from "./project-images.ts";
import { sha256, uploadImage } from "./upload-image.ts";
import { withPushedImages } from "./with-pushed-images.ts";

const program = `#!/bin/sh
cd "\${0%/*}"; echo "$*" >> calls
case "$*" in
  version*) echo '{"Client": {"Version": "28.0"}, "Server": {"Os": "linux", "Arch": "arm64"}}';;
  *--target=broken*) echo "no such stage" >&2; exit 1;;
  *--target=edit*) for context; do :; done; touch "$context/edited";;
  *--file=-*) cat /dev/stdin >> calls;;
  image*) cat image.json;;
  "save sha256:"*) cat image.tar;;
esac`;

/** An ARM laptop whose engine has one image under every name, and a cluster that cannot pull. */
async function setUp(inspection: ImageInspection = { state: "failed" }, team = "eng") {
  const engine = serviceBuild({ calls: "" }).context;
  writeFileSync(`${engine}/docker`, program, { mode: 0o755 });
  vi.stubEnv("MESOLITE_ENGINE", `${engine}/docker`).stubEnv("DOCKER_BUILDKIT", "");
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => void vi.unstubAllEnvs().restoreAllMocks());
  const setImage = async (layers: string[], Architecture = "amd64"): Promise<void> => {
    const image = { Id: sha256(layers.join()), Os: "linux", Architecture, RootFS: { Layers: layers.map(sha256) } };
    writeFileSync(`${engine}/image.json`, JSON.stringify([image]));
    writeFileSync(`${engine}/image.tar`, await savedArchive(layers));
  };
  await setImage(["base", "v1"]);
  const [blobs, images]: [string[], object[]] = [[], []];
  const platforms = [{ platform: "linux/amd64", agents: 2 }];
  const respond = (url: string, body: string): object => {
    if (url.endsWith("::missing")) return { paths: JSON.parse(body).paths.filter((path: string) => !blobs.includes(path)) };
    if (url.startsWith("/v2/artifacts/")) blobs.push(url.replace("/v2/artifacts", ""));
    const [, name, tag] = /^\/v2\/images\/(.*):(.*)/.exec(url) ?? [];
    const { configs, source } = name ? JSON.parse(body) : { configs: [], source: "" };
    if (name)
      images.unshift({
        name,
        tags: [tag],
        id: storedImageId(configs.map(sha256), sha256),
        sources: [source],
        isComplete: true,
        state: "inUse",
        platforms: platforms.map(({ platform }) => platform),
      });
    return { images, platforms, teams: [{ name: team }] };
  };
  const marathon = await serve((request, response) => {
    void buffer(request).then((body) => response.end(JSON.stringify(respond(decodeURIComponent(request.url!), body.toString()))));
  });
  const apps = new Map<string, DeployedApp>();
  /** Each call uses a new checkout. Returns the references. */
  const apply = async (services: string, files = {}, options: ImageOptions = {}): Promise<string[]> => {
    const { project } = convertCompose({
      files: [{ file: "compose.yaml", text: `name: shop\nservices: { ${services} }` }],
      workingDirectory: serviceBuild(files).context,
      environment: {},
      readFile: () => undefined,
    });
    const kept = [...apps].flatMap(([appId, app]) =>
      appId === "/shop/writer" ? { appId, image: app.container!.docker!.image } : [],
    );
    const chosen = await chooseImages(project!, { marathon, apps, kept, inspectorOf: () => async () => inspection }, options);
    const sentLayers = new Set<string>();
    for (const upload of new Set([...chosen.values()].flatMap((one) => one.upload ?? [])))
      await uploadImage(upload, marathon, sentLayers);
    for (const [id, { reference }] of chosen)
      apps.set(id, { container: { docker: { image: reference } }, labels: {} } as DeployedApp);
    return [...chosen.values()].map(({ reference }) => reference);
  };
  const calls = (start: string): string[] =>
    readFileSync(`${engine}/calls`, "utf8")
      .split("\n")
      .filter((line) => line.startsWith(start));
  const push = (name: string, group: string): Promise<string> => pushImage(name, async () => group, { marathon });
  return {
    apply,
    push,
    calls,
    setImage,
    blobs,
    platforms,
    marathon,
    removeEngine: () => vi.stubEnv("MESOLITE_ENGINE", `${engine}/none`),
  };
}

test("services share one build for the machines' platform, which runs again only for a changed source", async () => {
  const { apply, calls, setImage, blobs } = await setUp();
  const services = "web: { build: ., image: app }, worker: { build: . }, cron: { image: 'app:latest' }";
  const first = await apply(services);
  expect([...new Set(first)]).toEqual([expect.stringMatching(/^mesolite.internal\/shop\/build\/web:latest@sha256:\w{64}$/)]);
  await setImage(["base", "v2"]);
  expect(await apply(services)).toEqual(first);
  expect(calls("buildx build")).toEqual([expect.stringMatching(/--tag=app --tag=shop-worker .*--platform=linux\/amd64/)]);
  expect(await apply(services, { code: "" })).not.toEqual(first);
  expect(blobs).toHaveLength(3);
  await apply(services, {}, { build: true });
  expect(calls("buildx build")).toHaveLength(3);
});

test.each([
  ["only .containerignore lists it", { ".containerignore": "public" }, "public/menu"],
  ["an exception names it in .git", { ".dockerignore": ".git\n!.git/HEAD" }, ".git/HEAD"],
  ["the ignore file begins with a BOM and a comment", { ".dockerignore": "\uFEFF#a" }, "#a"],
])("a changed file is built if %s", async (_, files, path) => {
  const { apply, calls } = await setUp();
  for (const text of ["1", "2", "2"]) await apply("web: { build: . }", { ...files, [path]: text });
  expect(calls("buildx build")).toHaveLength(2);
});

test.each([
  ["no_cache: true", "FROM scratch"],
  ["no_cache_filter: assets", "FROM scratch"],
  ["pull: true", "FROM scratch"],
  ["", "FROM scratch\nADD https://example.com/a /"],
])("the engine is asked every time for { %s } and %j", async (keys, Dockerfile) => {
  const { apply, calls } = await setUp();
  for (let i = 0; i < 2; i++) await apply(`web: { build: { ${keys} } }`, { Dockerfile });
  expect(calls("buildx build")).toHaveLength(2);
});

test("a build's tags name its image for other builds and services", async () => {
  const { apply, calls } = await setUp();
  const services = "web: { build: web }, lib: { build: { context: lib, tags: ['base:1'] } }, tool: { image: 'base:1' }";
  const files = { "web/Dockerfile": "FROM base:1", "lib/Dockerfile": "FROM scratch" };
  await apply(services, files);
  expect((await apply(services, { ...files, "lib/new": "" })).at(-1)).toContain("/shop/build/lib:");
  expect(calls("buildx build").map((call) => call.slice(-3))).toEqual(["lib", "web", "lib", "web"]);
});

test("an image is not reused if its source changed during the build", async () => {
  const { apply, calls } = await setUp();
  for (let i = 0; i < 2; i++) await apply("web: { build: { target: edit } }");
  expect(calls("buildx build")).toHaveLength(2);
});

test("the engine can open an inline Dockerfile as /dev/stdin", async () => {
  const { apply, calls } = await setUp();
  await apply(String.raw`web: { build: { dockerfile_inline: "FROM scratch\n" } }`);
  expect(calls("FROM")).toEqual(["FROM scratch"]);
});

test("a build runs after the build that it needs", async () => {
  const { apply, calls } = await setUp();
  const web = "web: { build: { additional_contexts: { lib: 'service:lib' } } }";
  await apply(`${web}, lib: { build: . }`);
  expect(calls("buildx build").join("\n")).toMatch(/--tag=shop-lib.*\n.*--build-context=lib=docker-image:\/\/shop-lib/);
  await expect(apply(`${web}, lib: { build: { dockerfile_inline: FROM shop-web } }`)).rejects.toThrow("need each other's images");
});

test.each([
  ["{ target: broken }", /no such stage\ncompose.yaml, line 2: .*the build failed/],
  ["{ platforms: [linux/s390x] }", /no machine runs linux\/s390x/],
  ["nowhere", /nowhere does not exist/],
])("the build %s fails", async (build, message) => {
  await expect((await setUp()).apply(`web: { build: ${build} }`)).rejects.toThrow(message);
});

test("without an engine, only a changed build that has no image fails", async () => {
  const { apply, removeEngine } = await setUp();
  const services = "web: { build: . }, tool: { image: 'tool:1' }";
  const first = await apply(services);
  expect(first[1]).toContain("mesolite.internal/shop/local/tool:1@");
  removeEngine();
  expect(await apply(services)).toEqual(first);
  expect(await apply(services, { code: "" }, { build: false })).toEqual(first);
  await expect(apply(services, { code: "" })).rejects.toThrow("neither docker nor podman");
  expect(await apply("api: { build: ., image: example.com/api }")).toEqual(["example.com/api"]);
});

test("with agents of an older release, a service that also has an image is not built", async () => {
  const { apply, platforms } = await setUp();
  platforms.pop();
  expect(await apply("api: { build: ., image: example.com/api }")).toEqual(["example.com/api"]);
  await expect(apply("api: { build: . }")).rejects.toThrow("no active agent can run stored images");
});

test("a pushed image is saved once, and has its short name only in its group", async () => {
  const { apply, push, calls, marathon, setImage } = await setUp();
  expect(await push("app:1.4", "/shop")).toContain("sent 2 layers");
  expect(await push("app:1.4", "/shop")).toContain("is unchanged");
  expect(await apply("web: { image: 'app:1.4' }")).toEqual([expect.stringContaining("mesolite.internal/shop/app:1.4@")]);
  expect(calls("save")).toHaveLength(1);
  await push("app:1.4", "/");
  const docker = { image: "app:1.4" };
  const definitions = [
    { id: "shop.report", run: { docker } },
    { id: "/shop", pods: [{ id: "p", containers: [{ image: { id: "app:1.4" } }] }] },
    { id: "/blog/web", container: { docker } },
    { id: "/eng/web", container: { docker } },
  ];
  const names = (await withPushedImages(JSON.stringify(definitions), marathon)).match(/(\w+\/)?app(?=:)/g);
  expect(names).toEqual(["shop/app", "shop/app", "library/app", "app"]);
  await setImage(["arm"], "arm64");
  await expect(push("app:2", "/shop")).rejects.toThrow("--platform linux/amd64");
});

test("a build keeps a platform whose machines are down", async () => {
  const { apply, platforms, calls } = await setUp();
  const first = await apply("web: { build: . }");
  platforms[0] = { platform: "linux/arm64", agents: 1 };
  expect(await apply("web: { build: ., platform: linux/amd64 }")).toEqual(first);
  // The engine of this test cannot produce the second platform.
  await expect(apply("web: { build: . }")).rejects.toThrow("the machines run linux/arm64");
  expect(calls("buildx build").map((call) => call.includes("--platform=linux/amd64"))).toEqual([true, true, false]);
});

test.each([
  ["sha256:other", /^mesolite.internal\/shop\/local\/app:1@/],
  [undefined, /^app:1$/],
])("the local image is pushed only if the agents' copies differ (%s)", async (other, reference) => {
  const id = `sha256:${sha256("base,v1")}`;
  const copies = [
    { host: "a", id },
    { host: "b", id: other ?? id },
  ];
  const { apply } = await setUp({ state: "found", image: imageDetailsOf(id, {}), copies });
  expect(await apply("web: { image: 'app:1' }")).toEqual([expect.stringMatching(reference)]);
});

test("a team named library does not replace the images of other apps", async () => {
  const { push, marathon } = await setUp(undefined, "library");
  await push("app:1", "/library");
  const text = JSON.stringify({ id: "/blog/web", container: { docker: { image: "app:1" } } });
  expect(await withPushedImages(text, marathon)).toBe(text);
  await expect(push("app:1", "/")).rejects.toThrow("belongs to a team");
});

test("a service with data keeps its image when another computer has a different one, until a pull is requested", async () => {
  const { apply, setImage } = await setUp();
  const services = "writer: { image: db }, web: { image: db }";
  const [first] = await apply(services);
  await setImage(["base", "v2"]);
  const [writer, web] = await apply(services);
  expect([writer, web === first]).toEqual([first, false]);
  // Every inspection fails in this cluster.
  await expect(apply("renamed: { image: db }")).rejects.toThrow("the image that wrote the service's data is not available");
  expect(await apply(services, {}, { pull: "always" })).toEqual([web, web]);
  expect(await apply("writer: { image: 'db:2' }")).toEqual([expect.stringContaining("db:2@")]);
});
