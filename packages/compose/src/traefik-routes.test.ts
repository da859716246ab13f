import { describe, expect, test } from "vitest";
import { converted, type Surroundings } from "../test/compose.ts";
import type { ConvertedProject } from "./convert-compose.ts";
import { withPlannedPorts } from "./published-ports.ts";

/** Expands `r.`, `s.` and `m.` to the prefixes of routers, services and middlewares. Labels are separated by ` ; `. */
function fileOf(labels: string, rest = ""): string {
  const kinds: Record<string, string> = { r: "routers", s: "services", m: "middlewares" };
  const full = labels.split(" ; ").map((label) => label.replace(/^[rsm](?=\.)/, (kind) => `traefik.http.${kinds[kind]}`));
  return `services:\n  web:\n    image: nginx\n    labels:\n${full.map((label) => `      - ${JSON.stringify(label)}\n`).join("")}${rest}`;
}

function convert(
  labels: string,
  rest?: string,
  surroundings?: Surroundings,
): { project: ConvertedProject; expose: unknown; said: string } {
  const { project, problems } = converted(fileOf(labels, rest), { network: {}, ...surroundings });
  expect(project, problems.join()).toBeDefined();
  return { project: project!, expose: project?.group.apps[0]?.["expose"], said: problems.join("\n") };
}

function clusterWith(fields: object, apps: ConvertedProject["group"]["apps"] = []): Surroundings {
  const deployed = new Map(apps.map((app) => [String(app["id"]), app as never]));
  return { cluster: { apps: deployed, volumes: [], images: new Map(), ...fields } };
}

const site = "r.site.rule=Host(`a.test`)";
const secure = `${site} ; r.site.tls.certResolver=le`;
const plain = "r.plain.rule=Host(`a.test`) ; r.plain.entrypoints=web";
const admin = "r.admin.rule=Host(`a.test`) && PathPrefix(`/admin`)";
const using = `${site} ; r.site.middlewares=x@docker`;
const office = "m.x.ipAllowList.sourceRange=10.0.0.0/8, ::1";
const allow = ["10.0.0.0/8", "::1"];
const route = { host: "a.test", port: "port-80" };

test.each<[string, object[]]>([
  [`traefik.enable=true ; traefik.docker.network=x ; ${site}`, [{}]],
  [
    'r.a.rule=(Host(`A.test`, `b`) || Host("c")) && PathPrefix(`/v1/`)',
    ["a.test", "b", "c"].map((host) => ({ host, path: "/v1" })),
  ],
  ["r.a.rule=Host(`a.test`) || Host(`b`) && PathPrefix(`/x`)", [{ host: "b", path: "/x" }, {}]],
  [`${site} ; s.a.loadbalancer.server.port=81 ; s.a.loadbalancer.server.scheme=h2c`, [{ port: "port-81", protocol: "h2c" }]],
  [`${site} ; r.site.service=b ; s.a.loadbalancer.server.port=81 ; s.b.loadbalancer.sticky.cookie=true`, [{ sticky: true }]],
  [`${plain} ; ${secure}`, [{ tls: "acme", redirectToHttps: false }]],
  [`${plain} ; ${secure} ; r.plain.middlewares=x ; m.x.redirectscheme.scheme=https`, [{ tls: "acme" }]],
  [`${plain} ; ${secure} ; r.plain.middlewares=redirect@file`, [{ tls: "acme" }]],
  [`${plain} ; ${secure} ; r.site.middlewares=x ; ${office}`, [{ tls: "acme", allow }]],
  [`${admin} ; r.admin.middlewares=x ; m.x.stripprefix.prefixes=/b,/admin`, [{ path: "/admin", stripPrefix: true }]],
  [`${site} ; r.site.middlewares=c ; m.c.chain.middlewares=x,z ; m.z.compress=true ; ${office}`, [{ allow, compress: true }]],
  [`${using} ; m.x.buffering.maxRequestBodyBytes=524288`, [{ maxBodyMiB: 0.5 }]],
  [
    `${using} ; m.x.ratelimit.average=6 ; m.x.ratelimit.period=1m ; m.x.ratelimit.burst=2`,
    [{ rateLimit: { requests: 2, perSeconds: 20 } }],
  ],
  [
    `${using} ; m.x.headers.customResponseHeaders.Server= ; m.x.headers.frameDeny=true ; m.x.headers.stsSeconds=9 ; m.x.headers.stsPreload=true`,
    [{ responseHeaders: { server: "", "x-frame-options": "DENY", "strict-transport-security": "max-age=9; preload" } }],
  ],
  [`${site} ; ${admin} ; r.admin.middlewares=x ; ${office}`, [{ path: "/admin", allow }, {}]],
])("translates %s", (labels, routes) => {
  const { expose, said } = convert(labels);
  expect([expose, said]).toEqual([routes.map((fields) => ({ ...route, ...fields })), ""]);
});

test.each<[string, object[], string]>([
  [`${using} ; m.x.retry.attempts=3`, [{}], "line 7: warning"],
  [`${using} ; m.x.redirectregex.regex=^https://www.a.test/(.*)`, [{}], "regex is not translated"],
  [`${site} ; traefik.tcp.routers.a.rule=x`, [{}], "publish the port"],
  [`${site} ; r.site.entrypoints=websecure`, [{ tls: "acme" }], "no certificate resolver"],
  ["r.a.rule=Host(`a.localhost`) ; r.a.tls=true", [{ host: "a.localhost" }], "plain HTTP"],
  ["r.a.rule=PathPrefix(`/`) ; r.a.tls=true", [{ host: "*", redirectToHttps: true }], "default one"],
  [`${using} ; ${admin}`, [{ path: "/admin" }], '"site" is not served'],
  [`${using} ; r.b.rule=Host(\`b\`)`, [{ host: "b" }], '"site" is not served'],
  [`${using} ; ${office} ; r.site.priority=99 ; ${admin}`, [{ allow }], "would bypass"],
])("translates %s with a warning", (labels, routes, warning) => {
  const { expose, said } = convert(labels);
  expect([expose, said]).toEqual([routes.map((fields) => ({ ...route, ...fields })), expect.stringContaining(warning)]);
});

test.each([
  [`${site} ; r.site.middlewares=x@file ; m.x.compress=true`, "not defined"],
  [`${using} ; m.x.plugin.geoblock.countries=DE`, "may restrict"],
  [`${using} ; ${office} ; m.x.ipallowlist.ipstrategy.depth=1`, "may restrict"],
  [`${using} ; m.x.compress=true ; ${office}`, "may restrict"],
  [`${using} ; m.x.basicauth.users=ann:$apr1$salt$rest/of`, "may restrict"],
  [`${using} ; m.x.forwardauth.address=https://sso.test/`, "may restrict"],
  [`${using} ; m.x.headers.customrequestheaders.Remote-User=`, "may restrict"],
  [`${using} ; m.x.redirectregex.regex=^https://a.test/admin`, "may restrict"],
  [`${using} ; m.x.addprefix.prefix=/public`, "may restrict"],
  [`${using} ; m.x.chain.middlewares=x`, "more than 100"],
  [`${using},y ; ${office} ; m.y.ipwhitelist.sourcerange=0.0.0.0/0`, "second of its type"],
  [`${using} ; m.x.stripprefix.prefixes=/x`, "strip only"],
  [`${site} ; r.site.tls.options=mtls@file`, "tls.options"],
  [`${site} ; r.site.middleware=x`, '"middleware"'],
  [`${site} ; r.site.entrypoints=vpn`, "may be private"],
  [`${site} ; s.a.loadbalancer.server.port=70000`, "not a valid port"],
  [`${site} && ClientIP(\`10.0.0.0/8\`)`, "ClientIP"],
  [`${site} && !PathPrefix(\`/admin\`)`, "negation"],
  [`${site} &&`, "invalid"],
  [`${site} ; ${admin} ; r.admin.middlewares=sso@file`, "would bypass"],
  [`${secure} ; ${admin} ; r.admin.middlewares=x,y ; ${office} ; m.y.redirectscheme.scheme=https`, "would bypass"],
  [`${site} ; ${admin} ; r.admin.service=noop@internal`, "would bypass"],
  [`${site} ; r.b.rule=Path(\`/x\`) ; r.b.middlewares=x ; ${office}`, "would bypass"],
  [`${site} ; r.b.rule=Method(\`PUT\`) ; r.b.middlewares=x ; r.b.priority=99`, "would bypass"],
  [`${using} ; r.all.rule=PathPrefix(\`/\`)`, "would bypass"],
  [`${plain} ; ${secure} ; r.site.middlewares=sso@file`, "would bypass"],
  [`${plain} ; r.plain.middlewares=x ; m.x.redirectscheme.scheme=https`, "only redirects"],
  ["traefik.frontend.rule=Host:a.test", "not translated"],
  ["traefik.enable=true", "no route"],
])("serves nothing for %s", (labels, warning) => {
  expect(convert(labels)).toMatchObject({ expose: undefined, said: expect.stringContaining(warning) });
});

test("limits the depth and the alternatives of a rule", () => {
  for (const rule of ["(".repeat(50_000), `${"Host(`a`,`b`) && ".repeat(50)}Host(\`a\`)`])
    expect(convert(`r.a.rule=${rule}`).said).toContain("very long rule");
});

test("uses the lowest port of the image, and keeps it if a later inspection fails", () => {
  const images = new Map([["/shop/web", { state: "found", image: { volumes: [], ports: ["53/udp", "900/tcp", "90/tcp"] } }]]);
  const { apps } = convert(site, "", clusterWith({ images })).project.group;
  expect(apps).toMatchObject([{ expose: [{ port: "port-90" }], container: { portMappings: [{ name: "port-90" }] } }]);
  expect(convert(site, "", clusterWith({}, apps)).project.group.apps).toMatchObject(apps);
});

test("keeps published ports beside the routes, except a port 80 that would bypass an access rule", () => {
  const { project, expose, said } = convert(`${using} ; ${office}`, "    ports: [80:80, 2222:2222]");
  expect(expose).toMatchObject([{ listenPort: 2222 }, { ...route, allow }]);
  expect(said).toContain("port 80 is not published");
  expect(withPlannedPorts(project, [{ listen: "80", isRoute: true }, { listen: "2222" }]).apps[0]?.["expose"]).toEqual(expose);
});

test("stores the users of basicAuth, and maps the port of the service that forwardAuth names", () => {
  const user = `ann:{SHA}${"a".repeat(27)}=`;
  const sso =
    "  my_sso: { image: sso, container_name: login, labels: ['traefik.http.middlewares.y.forwardauth.address=http://login:91/v?a'] }";
  const { group, secrets } = convert(`${using},y ; m.x.basicauth.users=${user}`, sso).project;
  expect(group.apps).toMatchObject([
    {
      expose: [{ basicAuth: { secret: "shop/traefik/x" }, forwardAuth: { app: "/shop/my-sso", port: "port-91", path: "/v?a" } }],
    },
    { container: { portMappings: [{ name: "port-91" }] } },
  ]);
  expect(secrets).toEqual([{ name: "shop/traefik/x", isDefined: true, value: Buffer.from(user) }]);
});

describe("the labels are left alone", () => {
  const choice = (value: boolean): string => `x-mesolite: { traefikLabels: ${value} }`;

  test.each<[string, Surroundings, string]>([
    ["  edge: { image: 'traefik:v3' }\n", {}, '"edge" runs Traefik'],
    ["  edge: { image: own, command: [--providers.docker] }\n", {}, '"edge" runs Traefik'],
    ["", clusterWith({ traefikApp: "/edge/lb" }), "/edge/lb runs Traefik"],
  ])("beside a Traefik, unless the file chooses: %s", (rest, surroundings, warning) => {
    expect(convert(site, rest, surroundings)).toMatchObject({ expose: undefined, said: expect.stringContaining(warning) });
    expect(convert(site, rest + choice(true), surroundings)).toMatchObject({ expose: [route], said: "" });
  });

  test("in a disabled service", () => {
    expect(convert(`${site} ; traefik.enable=false`)).toMatchObject({ expose: undefined, said: "" });
  });

  test("in a service with x-mesolite.expose", () => {
    expect(convert(site, "    x-mesolite: { expose: { host: b } }").expose).toEqual({ host: "b" });
  });
});

test("x-mesolite.expose does not silently open a route that the labels restrict", () => {
  const [labels, explicit] = [`${using} ; ${office}`, "    x-mesolite: { expose: { host: a.test } }"];
  expect(convert(labels, explicit).said).toContain("open to everyone");
  const deployed = clusterWith({}, convert(labels).project.group.apps);
  expect(converted(fileOf(labels, explicit), { network: {}, ...deployed }).project).toBeUndefined();
});
