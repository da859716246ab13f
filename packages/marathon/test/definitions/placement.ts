import type { Definition } from "./definition.ts";

const app = { cmd: "serve", cpus: 0.1, mem: 32 };

/** Placement and instance counts. The agents are defined in `definitions.test.ts`. */
export const placement: readonly Definition[] = [
  {
    about: "one for each host",
    json: { ...app, id: "/a", instances: 3, constraints: [["hostname", "UNIQUE"]] },
    runs: 3,
    hosts: ["host-0", "host-1", "host-2"],
  },
  {
    about: "all on one host",
    json: { ...app, id: "/a", instances: 3, constraints: [["hostname", "CLUSTER", "host-1"]] },
    runs: 3,
    hosts: ["host-1", "host-1", "host-1"],
  },
  {
    about: "an even spread over racks",
    json: { ...app, id: "/a", instances: 4, constraints: [["rack", "GROUP_BY", "2"]] },
    runs: 4,
  },
  { about: "two in a rack at most", json: { ...app, id: "/a", instances: 4, constraints: [["rack", "MAX_PER", "2"]] }, runs: 4 },
  {
    about: "hosts whose name matches a pattern",
    json: {
      ...app,
      id: "/a",
      instances: 2,
      constraints: [
        ["hostname", "LIKE", "host-[12]"],
        ["hostname", "UNIQUE"],
      ],
    },
    runs: 2,
    hosts: ["host-1", "host-2"],
  },
  {
    about: "an excluded rack and host",
    json: {
      ...app,
      id: "/a",
      constraints: [
        ["rack", "UNLIKE", "r1"],
        ["hostname", "UNLIKE", "host-3"],
      ],
    },
    hosts: ["host-2"],
  },
  { about: "an exact attribute value", json: { ...app, id: "/a", constraints: [["rack", "IS", "r2"]] }, hosts: ["host-2"] },
  {
    about: "an exact numeric value in another notation",
    json: { ...app, id: "/a", constraints: [["level", "IS", "2.0"]] },
    hosts: ["host-1"],
  },
  { about: "a zone", json: { ...app, id: "/a", constraints: [["@zone", "IS", "west"]] }, hosts: ["host-2"] },
  {
    about: "a region, and one for each of its zones",
    json: {
      ...app,
      id: "/a",
      instances: 2,
      constraints: [
        ["@region", "IS", "home"],
        ["@zone", "UNIQUE"],
      ],
    },
    runs: 2,
  },
  {
    about: "the same field twice",
    json: {
      ...app,
      id: "/a",
      instances: 2,
      constraints: [
        ["@hostname", "MAX_PER", "1"],
        ["@hostname", "UNLIKE", "host-0"],
      ],
    },
    runs: 2,
    hosts: ["host-1", "host-2"],
  },
  {
    about: "a GPU",
    json: { ...app, id: "/a", gpus: 1 },
    flags: { enableFeatures: ["gpu_resources"] },
    hosts: ["host-3"],
  },
  {
    about: "a GPU in a Docker container",
    json: { ...app, id: "/a", gpus: 1, container: { type: "DOCKER", docker: { image: "cuda" } } },
    flags: { enableFeatures: ["gpu_resources"] },
    hosts: ["host-3"],
  },
  {
    about: "a GPU agent for an app without GPUs",
    json: { ...app, id: "/a", constraints: [["hostname", "IS", "host-3"]], labels: { GPU_SCHEDULING_BEHAVIOR: "unrestricted" } },
    hosts: ["host-3"],
  },
  { about: "only unreserved resources", json: { ...app, id: "/a", acceptedResourceRoles: ["*"] } },
  { about: "the role of its group", json: { ...app, id: "/team/a", role: "team" } },
  { about: "a single-instance app", json: { ...app, id: "/a", labels: { MARATHON_SINGLE_INSTANCE_APP: "true" } } },
  {
    about: "an upgrade without over-capacity",
    json: { ...app, id: "/a", instances: 2, upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 } },
    runs: 2,
  },
  {
    about: "a custom unreachableStrategy and OLDEST_FIRST",
    json: {
      ...app,
      id: "/a",
      unreachableStrategy: { inactiveAfterSeconds: 60, expungeAfterSeconds: 120 },
      killSelection: "OLDEST_FIRST",
    },
  },
  { about: "a disabled unreachableStrategy", json: { ...app, id: "/a", unreachableStrategy: "disabled" } },
  {
    about: "an unknown operator",
    json: { ...app, id: "/a", constraints: [["rack", "NEAR", "r1"]] },
    refused: ["/constraints(0)", /unknown operator NEAR/],
  },
  {
    about: "MAX_PER without a number",
    json: { ...app, id: "/a", constraints: [["rack", "MAX_PER"]] },
    refused: ["/constraints(0)", "MAX_PER needs a whole number"],
  },
  {
    about: "an invalid regular expression",
    json: { ...app, id: "/a", constraints: [["rack", "LIKE", "r["]] },
    refused: ["/constraints(0)", /not a valid regular expression/],
  },
  {
    about: "a GPU while the feature is disabled",
    json: { ...app, id: "/a", gpus: 1 },
    refused: ["/gpus", /Feature gpu_resources is not enabled/],
  },
  {
    about: "the role of another group",
    json: { ...app, id: "/team/a", role: "others" },
    refused: ["/role", "got others, expected one of: [*, team]"],
  },
  {
    about: "inactiveAfterSeconds above expungeAfterSeconds",
    json: { ...app, id: "/a", unreachableStrategy: { inactiveAfterSeconds: 9, expungeAfterSeconds: 3 } },
    refused: ["/unreachableStrategy/inactiveAfterSeconds", /expungeAfterSeconds/],
  },
];
