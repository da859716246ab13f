import type { PlannedPort } from "@mesolite/api";
import { expect, test } from "vitest";
import { converted, type Surroundings } from "../test/compose.ts";
import { problemLine } from "./problems.ts";
import { portRequestsOf, withPlannedPorts } from "./published-ports.ts";

const convert = (ports: string, more: Surroundings = {}) =>
  converted(
    `services:\n  web:\n    image: app\n    ports:\n${ports
      .split(" ")
      .map((port) => `      - "${port}"\n`)
      .join("")}`,
    { network: {}, ...more },
  );

function planned(ports: string, plan: PlannedPort[], more?: Surroundings): [unknown, string[]] {
  const { apps, problems } = withPlannedPorts(convert(ports, more).project!, plan);
  return [apps[0]?.["expose"], problems.map(problemLine)];
}

test.each([
  ["80:80 443:443 443:443/udp", [{ host: "*" }, { listenPort: 443 }, { listen: "443/udp", port: "port-443" }]],
  ["127.0.0.1:80:81 [::1]:80:81 ::1:82:82", [{ listen: "127.0.0.1:80" }, { listen: "[::1]:80" }, { listen: "[::1]:82" }]],
  ["0.0.0.0:81:81 [::]:81:81 :81:81", [{ listenPort: 81 }, { listen: "[::]:81" }]],
])("%s", (ports, expose) => expect(convert(ports)).toMatchObject({ project: { group: { apps: [{ expose }] } }, problems: [] }));

test("a large range is one entry and one mapping", () => {
  expect(convert("10000-20000:30000-40000/udp").project?.group.apps).toMatchObject([
    { expose: [{ listen: "10000-20000/udp" }], container: { portMappings: [{ containerPort: 30_000, protocol: "udp" }] } },
  ]);
});

test.each([
  ["web:1:1", "expected an IP address"],
  ["1-65535:1-65535", "the limit is 16384"],
  ["7000:1-20", "the same length"],
])("rejects %s", (ports, message) => expect(convert(ports).problems).toEqual([expect.stringContaining(message)]));

test("each difference from the file is reported at its line", () => {
  expect(
    planned("3000 22:22 25:25", [{ listen: "23000" }, { listen: "20022", conflict: "SSH" }, { conflict: "policy" }]),
  ).toMatchObject([
    [{ listenPort: 23_000 }, { listenPort: 20_022, port: "port-22" }],
    [
      expect.stringMatching(/line 6: .*published on 20022 instead of 22, because SSH/),
      expect.stringMatching(/line 7: .*25 is not published .*port-forward \/shop\/web 25/),
    ],
  ]);
});

test("warns of a mail server behind the proxies, and of a web server on their ports", () => {
  expect(planned("25:25", [{ listen: "25" }])[1]).toEqual([expect.stringContaining("open relay")]);
  const onHost = (image: string) =>
    withPlannedPorts(converted(`services:\n  a:\n    image: ${image}\n    network_mode: host`).project!, []).problems;
  expect(["docker.io/library/caddy:2", "plex"].map(onHost)).toMatchObject([
    [{ line: 4, message: expect.stringContaining("proxy.port") }],
    [],
  ]);
});

test("mail ports, port 53 and ports with mode: host bypass the proxies", () => {
  const ports = '["25:25", "53:53/udp", { target: 1, published: 7000, mode: host }, "127.0.0.1:143:143", "81:81"]';
  const { project } = converted(`services:\n  web: { image: a, ports: ${ports} }`, { network: {} });
  expect(portRequestsOf(project!).map(({ direct }) => direct)).toEqual([true, true, true, undefined, undefined]);
  expect(planned("[::]:25:25", [{ listen: "25", direct: true }])).toEqual([
    [{ listen: "25", direct: true, port: "port-25" }],
    [expect.stringContaining("a host firewall such as ufw does not close")],
  ]);
});
