import type { AppInput } from "@mesolite/api";
import { describe, expect, test } from "vitest";
import { converted, type Surroundings } from "../test/compose.ts";
import type { NetworkState } from "./load-project.ts";

/** A file with the service `web`, whose further keys start in line 4. */
const web = (keys: string, rest = "", image = "app"): string =>
  `services:\n  web:\n    image: ${image}\n${keys.replace(/^/gm, "    ")}\n${rest}`;

function appsOf(text: string, surroundings?: Surroundings): readonly AppInput[] {
  const { project, problems } = converted(text, { network: {}, ...surroundings });
  if (!project) throw new Error(problems.join("\n"));
  return project.group.apps as readonly AppInput[];
}

/** Returns `ID [ALIASES] [internal]` for each network of each service. */
const networksOf = (text: string, surroundings?: Surroundings) =>
  appsOf(text, surroundings).map(({ networks }) =>
    networks?.map(({ mode, name, labels }) =>
      [name ?? mode, labels?.["mesolite.aliases"], labels?.["mesolite.internal"] && "internal"].filter(Boolean).join(" "),
    ),
  );

describe("networks and names", () => {
  test.each([
    ["", ["/shop/default shop-web-1"]],
    ["networks: []\nscale: 3", ["/shop/default shop-web-1"]],
    ["networks: [front, back]", ["/shop/back shop-web-1 internal", "/shop/front shop-web-1"]],
    [
      "networks: { front: { aliases: [WWW, a.example.] }, default: }",
      ["/shop/default shop-web-1", "/shop/front a.example,shop-web-1,www"],
    ],
    ["container_name: My_Site\nhostname: mx\ndomainname: example.com", ["/shop/default mx,mx.example.com,my_site"]],
    ["network_mode: bridge", ["/shop/default shop-web-1"]],
    ["network_mode: none", ["/shop/none/web internal"]],
    ["network_mode: host", ["host"]],
    ["x-mesolite: { networks: [{ mode: container, name: macvlan }] }", ["macvlan"]],
  ])("%j gives %j", (keys, expected) => {
    const text = web(keys, "networks: { front: { driver: bridge }, back: { internal: true } }");
    expect(networksOf(text)).toEqual([expected]);
    expect(converted(text, { network: {} }).problems).toEqual([]);
  });

  test("the original names of the project and the service resolve", () => {
    expect(networksOf("name: my_shop\nservices: { My_Db: { image: a } }")).toEqual([["/my-shop/default my_db,my_shop-my_db-1"]]);
  });

  test("the names of a project with an ID do not depend on its directory", () => {
    expect(networksOf(web("", "x-mesolite: { id: /team/blog }"))).toEqual([["/team/blog/default blog-web-1"]]);
  });

  test("an override file adds networks", () => {
    const override = "services: { web: { networks: { b: { aliases: [x] } } } }\nnetworks: { b: }";
    expect(networksOf(web("networks: [a]", "networks: { a: }"), { override })).toEqual([
      ["/shop/a shop-web-1", "/shop/b shop-web-1,x"],
    ]);
  });

  test("only the service with a link sees its alias", () => {
    expect(networksOf(web("links: [db:sql, db:main]", "  db: { image: a }\n  cron: { image: a, links: [db] }"))).toEqual([
      ["/shop/default shop-web-1", "/shop/links/web/db internal"],
      ["/shop/default shop-db-1", "/shop/links/web/db main,sql internal"],
      ["/shop/default shop-cron-1"],
    ]);
  });

  const used = (...ids: string[]): NetworkState => ({ usedByOthers: new Set(ids), teams: new Set(["team"]) });
  test.each<[string, string, string, NetworkState?]>([
    ["/shop", "name: proxy", "/proxy"],
    ["/shop", "external: true", "/net"],
    ["/shop", "external: false", "/shop/net"],
    ["/shop", "external: { name: proxy }", "/proxy"],
    ["/team/shop", "name: proxy", "/team/proxy"],
    ["/team/eu/blog", "name: proxy, external: true", "/team/proxy"],
    ["/team", "name: proxy", "/team/proxy", used("/proxy")],
    ["/team/shop", "name: /other/bus, external: true", "/other/bus"],
    ["/team/shop", "name: ../other", "/team/_2e._2fother"],
    ["/team/shop", "name: my_blog_default, external: true", "/team/my-blog/default"],
    ["/shop", "name: my_blog_back_end, external: true", "/my-blog/back_end", used("/my-blog/back_end")],
    ["/shop", "name: blog_back, external: true", "/blog_back", used("/blog/back", "/blog_back")],
    ["/shop", "name: team_back, external: true", "/team_back", used("/team/back")],
  ])("in %s, { %s } is %s", (id, declaration, expected, network = {}) => {
    const text = web("networks: [net]", `networks: { net: { ${declaration} } }\nx-mesolite: { id: ${id} }`);
    expect(appsOf(text, { network })[0]?.networks).toMatchObject([{ name: expected }]);
  });

  const many = Array.from({ length: 33 }, (_, i) => `n${i}`).join();
  test.each([
    [web("", "networks:\n  a:\n    ipam: { config: [] }"), "line 7: error: networks.a.ipam: not supported"],
    [web("", "networks:\n  a:\n    driver: macvlan"), "line 7: error: networks.a.driver: not supported"],
    [web("", "networks: { a: { enable_ipv6: true } }"), "only IPv4"],
    [web("", "networks: [a]"), "line 5: error: networks: expected a mapping"],
    [web("", "networks: { a: { internal: perhaps } }"), "expected true or false"],
    [web("networks: a"), "expected a mapping"],
    [web(`networks: [${many}]`, `networks: { ${many} }`), "remove /shop/n32"],
    [web("networks: { default: { aliases: ['a,b'] } }"), '"a,b" is not a valid DNS name'],
    [web(`networks: { default: { aliases: [${many}] } }`), "remove n9, shop-web-1"],
  ])("%j is refused with the error %s", (text, message) => {
    expect(converted(text, { network: {} })).toEqual({ project: undefined, problems: [expect.stringContaining(message)] });
  });

  test.each([
    [web("", "networks: { a: { external: true } }"), "no other project is on the network /a"],
    [web("networks: [a]"), '"a" is not declared'],
    [web("links: [db:sql]\nnetworks: [a]", "  db: { image: a }\nnetworks: { a: }"), "the alias needs a network"],
    [web("network_mode: host", "  db: { image: a }"), "can reach only the published ports"],
  ])("%j is accepted with the warning %s", (text, message) => {
    expect(converted(text, { network: { isolation: true, ...used() } })).toEqual({
      project: expect.any(Object),
      problems: [expect.stringContaining(message)],
    });
  });

  test("network_mode: none is rejected where it cannot be enforced", () => {
    expect(converted(web("network_mode: none")).problems).toEqual([expect.stringMatching(/error: .*needs the cluster network/)]);
  });
});

test.each<[string, (number | string)[]]>([
  ["", []],
  ["ports: [7000:81]\nexpose: [82, 10000-20000/udp]", [81, 82]],
  ["ports: [{ target: 53, published: 31053, mode: host }]", ["31053:53"]],
  ["x-mesolite: { expose: { host: a } }", [7474]],
  ["x-mesolite: { expose: { host: a } }\nexpose: [81]", [81]],
  ["x-mesolite: { expose: [{ host: a, port: port-7687 }] }", [7474, 7687]],
  ["x-mesolite: { healthChecks: [{ protocol: TCP, portIndex: 1 }] }\nexpose: [81]", [81, 7474]],
  ["x-mesolite: { healthChecks: [{ path: / }] }", [7474]],
  ["x-mesolite: { healthChecks: [{ port: 81 }] }", []],
  ["x-mesolite: { readinessChecks: [{ portName: port-7474 }] }", [7474]],
  ["x-mesolite: { check: { tcp: { portIndex: 0 } } }", [7474]],
  ["healthcheck: { test: 'curl localhost:81' }", []],
  ["labels: { HAPROXY_1_VHOST: a }", [7474, 7687]],
  ["x-mesolite: { networks: [{ mode: container/bridge }] }", ["0:7474", "0:7687"]],
])("a well-known image with %j has the mappings %j", (keys, expected) => {
  const mappings = appsOf(web(keys, "", "neo4j"))[0]?.container?.portMappings;
  expect(mappings?.map(({ hostPort, containerPort: port }) => (hostPort === undefined ? port : `${hostPort}:${port}`))).toEqual(
    expected,
  );
});

test.each([
  ["dns: 192.0.2.53", undefined, /error: .*cluster's DNS server/],
  ["dns: 192.0.2.53\nnetwork_mode: host", {}, /error: .*cluster's DNS server/],
  ["dns: [ns, 192.0.2.53]", {}, /error: .*not an IPv4 address/],
])("the name servers of %j are refused with the network %j", (keys, network, error) => {
  expect(converted(web(keys), { network }).problems.join()).toMatch(error);
});
