import { expect, test } from "vitest";
import { appFields, type Field, message } from "../../test/old-marathon.ts";
import { defaultConfig } from "../config.ts";
import { newApp, readRawApp } from "../runspec/app/read-app.ts";
import { isSameConfig } from "../runspec/app/same-config.ts";
import { readOldApp } from "./old-app.ts";

const versionMs = Date.UTC(2019, 4, 2, 10, 11, 12, 120);
const defaults = { role: "*", mesosBridgeName: "mesos-bridge" };

/** Returns the app that results if a client sends this JSON. */
function fromClient(json: Record<string, unknown>) {
  const raw = readRawApp({ id: "/a", cmd: "sleep 1000", cpus: 0.1, mem: 32, ...json });
  const app = raw.ok ? newApp(raw.value, "/", defaultConfig, "", new Map()) : raw;
  if (!app.ok) throw new Error(JSON.stringify(app.error));
  return app.value;
}

const port = (number: number, ...more: Field[]): Field => [27, [[1, number], [3, "tcp"], ...more]];
const labels = (...pairs: readonly (readonly [string, string])[]): Field[] =>
  pairs.map(([key, value]): Field => [
    3,
    [
      [1, key],
      [2, value],
    ],
  ]);
const host: Field = [34, [[1, 1]]];
const image = { image: "nginx", privileged: true, forcePullImage: true, parameters: [{ key: "label", value: "a=b" }] };
const imageFields: Field[] = [
  [1, "nginx"],
  [4, 1],
  [
    5,
    [
      [1, "label"],
      [2, "a=b"],
    ],
  ],
  [6, 1],
];
const mapping = {
  containerPort: 80,
  hostPort: 0,
  servicePort: 10_001,
  protocol: "udp,tcp",
  name: "http",
  labels: { VIP_0: "/x:80" },
};
const mappingFields = (servicePortField: number): Field[] => [
  [1, 0],
  [2, 80],
  [3, "udp,tcp"],
  [4, "http"],
  [
    5,
    [
      [1, "VIP_0"],
      [2, "/x:80"],
    ],
  ],
  [servicePortField, 10_001],
];

const times = { gracePeriodSeconds: 1, intervalSeconds: 2, timeoutSeconds: 3, maxConsecutiveFailures: 4 };
const timeFields: Field[] = [
  [3, 1],
  [4, 2],
  [5, 3],
  [7, 4],
];

test.each<[string, readonly Field[], Record<string, unknown>, Field[]?]>([
  [
    "ports",
    [
      host,
      port(
        10_000,
        [2, "http"],
        [
          5,
          [
            [
              1,
              [
                [1, "VIP_0"],
                [2, "/x:80"],
              ],
            ],
          ],
        ],
      ),
    ],
    { portDefinitions: [{ port: 10_000, name: "http", labels: { VIP_0: "/x:80" } }] },
  ],
  ["no ports", [host], { portDefinitions: [] }],
  [
    "deprecated ports",
    [
      [6, 8080],
      [18, 1],
    ],
    { ports: [8080], requirePorts: true },
  ],
  [
    "arguments",
    [host],
    { cmd: undefined, args: ["echo", "a"], portDefinitions: [] },
    [
      [6, 0],
      [3, "echo"],
      [7, "echo"],
      [7, "a"],
    ],
  ],
  [
    "a user, variables and files",
    [
      host,
      [
        29,
        [
          [1, "s"],
          [2, "/pay/key"],
        ],
      ],
      [
        30,
        [
          [1, 1],
          [2, "KEY"],
          [3, [[1, "s"]]],
        ],
      ],
    ],
    {
      portDefinitions: [],
      user: "ann",
      env: { A: "1", KEY: { secret: "s" } },
      secrets: { s: { source: "/pay/key" } },
      fetch: [{ uri: "http://h/a.tgz", cache: true, extract: false, executable: true, destPath: "b" }],
    },
    [
      [3, "sleep 1000"],
      [5, "ann"],
      [
        2,
        [
          [
            1,
            [
              [1, "A"],
              [2, "1"],
            ],
          ],
        ],
      ],
      [
        1,
        [
          [1, "http://h/a.tgz"],
          [2, 1],
          [3, 0],
          [4, 1],
          [5, "b"],
        ],
      ],
    ],
  ],
  [
    "constraints, dependencies, labels and roles",
    [
      host,
      [
        7,
        [
          [1, "rack"],
          [2, 5],
          [3, "2"],
        ],
      ],
      [
        7,
        [
          [1, "hostname"],
          [2, 0],
          [3, ""],
        ],
      ],
      [16, "/db"],
      [
        20,
        [
          [1, "a"],
          [2, "b"],
        ],
      ],
      [
        22,
        [
          [1, "*"],
          [1, "web"],
        ],
      ],
      [38, "web"],
    ],
    {
      portDefinitions: [],
      constraints: [
        ["rack", "MAX_PER", "2"],
        ["hostname", "UNIQUE"],
      ],
      dependencies: ["/db"],
      labels: { a: "b" },
      acceptedResourceRoles: ["*", "web"],
      role: "web",
    },
  ],
  [
    "launch, upgrade and kill settings",
    [
      host,
      [13, 2500],
      [14, { double: 2 }],
      [21, 60_000],
      [
        15,
        [
          [1, { double: 0.5 }],
          [2, { double: 0.2 }],
        ],
      ],
      [31, 7000],
      [32, []],
      [33, 2],
      [35, []],
      [
        39,
        [
          [1, { double: Infinity }],
          [2, { double: 64 }],
        ],
      ],
    ],
    {
      portDefinitions: [],
      backoffFactor: 2,
      maxLaunchDelaySeconds: 60,
      upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0.2 },
      taskKillGracePeriodSeconds: 7,
      unreachableStrategy: "disabled",
      killSelection: "OLDEST_FIRST",
      tty: true,
      resourceLimits: { cpus: "unlimited", mem: 64 },
    },
  ],
  [
    "checks",
    [
      host,
      port(10_000),
      [12, [[1, 0], ...timeFields, [2, 0], [6, "/up"], [9, 1]]],
      [12, [[1, 6], ...timeFields, [10, 81], [11, 5], [13, 2]]],
      [12, [[1, 2], ...timeFields, [8, [[3, "true"]]]]],
      [
        37,
        [
          [1, 0],
          [2, 1],
          [3, 2],
          [4, 3],
          [5, 0],
          [7, "/ok"],
        ],
      ],
      [
        28,
        [
          [1, "r"],
          [2, 1],
          [3, "/r"],
          [4, "http"],
          [5, 4000],
          [6, 2000],
          [7, 204],
          [8, 1],
        ],
      ],
    ],
    {
      portDefinitions: [{ port: 10_000 }],
      healthChecks: [
        { ...times, protocol: "HTTP", path: "/up", portIndex: 0, ignoreHttp1xx: true },
        { ...times, protocol: "MESOS_TCP", port: 81, delaySeconds: 5, ipProtocol: "IPv6" },
        { ...times, protocol: "COMMAND", command: { value: "true" } },
      ],
      check: { http: { path: "/ok", portIndex: 0 }, intervalSeconds: 1, timeoutSeconds: 2, delaySeconds: 3 },
      readinessChecks: [
        {
          name: "r",
          protocol: "HTTPS",
          path: "/r",
          portName: "http",
          intervalSeconds: 4,
          timeoutSeconds: 2,
          httpStatusCodesForReady: [204],
          preserveLastResponse: true,
        },
      ],
    },
  ],
  [
    "a Docker bridge",
    [
      [34, [[1, 3]]],
      [
        19,
        [
          [1, 1],
          [3, imageFields],
          [6, mappingFields(6)],
        ],
      ],
    ],
    { networks: [{ mode: "container/bridge" }], container: { type: "DOCKER", docker: image, portMappings: [mapping] } },
  ],
  [
    "a Docker bridge of 1.4",
    [
      port(10_001),
      [
        19,
        [
          [1, 1],
          [3, [...imageFields, [2, 2], [3, mappingFields(100)]]],
        ],
      ],
    ],
    { container: { type: "DOCKER", docker: { ...image, network: "BRIDGE", portMappings: [mapping] } } },
  ],
  [
    "Docker on the host's network, of 1.4",
    [
      port(10_001),
      [
        19,
        [
          [1, 1],
          [3, [...imageFields, [2, 1]]],
        ],
      ],
    ],
    { container: { type: "DOCKER", docker: { ...image, network: "HOST" } }, portDefinitions: [{ port: 10_001 }] },
  ],
  [
    "a network with a name, and no ports",
    [
      [34, [[1, 2], [2, "net"], ...labels(["a", "b"])]],
      [
        19,
        [
          [1, 2],
          [
            4,
            [
              [1, "nginx"],
              [3, 0],
              [
                4,
                [
                  [1, 1],
                  [
                    2,
                    [
                      [1, 1],
                      [2, [[1, "s"]]],
                    ],
                  ],
                ],
              ],
            ],
          ],
        ],
      ],
    ],
    {
      networks: [{ mode: "container", name: "net", labels: { a: "b" } }],
      container: { type: "MESOS", docker: { image: "nginx", pullConfig: { secret: "s" } }, portMappings: [] },
    },
  ],
  [
    "IP-per-task of 1.4",
    [
      [
        25,
        [
          [4, "net"],
          [
            2,
            [
              [1, "a"],
              [2, "b"],
            ],
          ],
          [
            3,
            [
              [
                1,
                [
                  [1, 80],
                  [2, "http"],
                  [3, "tcp"],
                ],
              ],
            ],
          ],
        ],
      ],
    ],
    {
      ipAddress: {
        networkName: "net",
        labels: { a: "b" },
        discovery: { ports: [{ number: 80, name: "http", protocol: "tcp" }] },
      },
    },
  ],
  [
    "volumes",
    [
      host,
      [
        19,
        [
          [1, 2],
          [
            2,
            [
              [1, "data"],
              [3, 1],
              [5, [[1, 100]]],
            ],
          ],
          [
            2,
            [
              [1, "ssd"],
              [3, 1],
              [
                5,
                [
                  [1, 9],
                  [2, 2],
                  [4, 99],
                  [
                    3,
                    [
                      [1, "path"],
                      [2, 1],
                      [3, "/x"],
                    ],
                  ],
                ],
              ],
            ],
          ],
          [
            2,
            [
              [1, "/etc/x"],
              [2, "/x"],
              [3, 2],
            ],
          ],
        ],
      ],
      [32, []],
      [38, "a"],
      [
        15,
        [
          [1, { double: 0.5 }],
          [2, { double: 0 }],
        ],
      ],
      [
        26,
        [
          [1, 10],
          [2, 1],
        ],
      ],
    ],
    {
      portDefinitions: [],
      role: "a",
      residency: { relaunchEscalationTimeoutSeconds: 10 },
      container: {
        type: "MESOS",
        volumes: [
          { containerPath: "data", persistent: { size: 100 } },
          { containerPath: "ssd", persistent: { type: "mount", size: 9, maxSize: 99, constraints: [["path", "LIKE", "/x"]] } },
          { containerPath: "/etc/x", hostPath: "/x", mode: "RO" },
        ],
      },
    },
  ],
])("%s: imports the same app as a client's request would create", (_, fields, json, cmd) => {
  const old = readOldApp(message(...appFields("/a", versionMs, fields, cmd)), defaults);
  const sent = fromClient(json);
  expect({ ...old, backoffSeconds: 1 }).toEqual({ ...sent, version: old.version, versionInfo: old.versionInfo });
  // Submitting the same file again must not restart any tasks.
  expect(isSameConfig({ ...old, backoffSeconds: 1 }, sent)).toBe(true);
});

test("versionInfo distinguishes scaling from configuration changes, and defaults to the version", () => {
  const fields = appFields("/a", versionMs, [[24, versionMs - 5000]]);
  const changed = "2019-05-02T10:11:07.120Z";
  const version = "2019-05-02T10:11:12.120Z";
  expect(readOldApp(message(...fields), defaults)).toMatchObject({
    version,
    versionInfo: { lastScalingAt: version, lastConfigChangeAt: changed },
  });
  const ancient = fields.filter(([number]) => number !== 23 && number !== 24);
  expect(readOldApp(message(...ancient), defaults).versionInfo).toEqual({ lastScalingAt: version, lastConfigChangeAt: version });
});
