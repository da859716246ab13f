/** The teams of a cluster from `mesolite init`, and their rows in the route table of the cluster API. */
import { array, boolean, type Infer, number, object, record, type Schema, string } from "./schema.ts";

const list = (description: string): Schema<readonly string[] | undefined> =>
  array(string().max(300), description).max(50).optional();

/** The names are those of `app_policies` in an ACL file. The CLI derives its options from these rows. */
export const teamPolicySchema = object(
  {
    container_root: boolean("Any user, including root, inside an unprivileged container.").optional(),
    private_tmp: boolean("Commands their own /tmp and /dev/shm, and their sandbox as HOME.").optional(),
    privileged: boolean("Privileged containers, which give root access to the machines.").optional(),
    custom_executors: boolean("Custom executors in apps.").optional(),
    host_paths: list("Host paths that tasks may mount."),
    read_only_host_paths: list("Host paths that tasks may mount read-only."),
    local_fetches: list("Paths that tasks may fetch from the agent's disk."),
    external_volumes: list("Names of external volumes."),
    docker_parameters: list("Further Docker parameters, as KEY or KEY=VALUE."),
    networks: list("Networks besides the team's own, such as /other/bus. The default is host and container/bridge."),
    hosts: list("Host names at the proxy. The default is any free name."),
    shared_hosts: list("Host names of other teams on which this team may add routes."),
    listen_ports: list("Ports and port ranges at the proxy. The default is any free port."),
    virtual_ips: list("Virtual IPs and their names. The default is any free one."),
  },
  "What the team's tasks may use.",
);
export type TeamPolicy = Infer<typeof teamPolicySchema>;

const amounts = (description: string): Schema<Readonly<Record<string, number>>> =>
  record(number().min(0), `${description} \`mem\` and \`disk\` are in MiB.`);

export const teamSchema = object(
  {
    name: string("The name of the team, of its top-level group and of its role."),
    guarantee: amounts("The resources that are kept available for the team."),
    limit: amounts("The most that the team may use."),
    enforcesDiskLimit: boolean(
      "Whether tasks that add data are stopped once the team stores more than its disk limit. Changing that limit turns this on.",
    ).optional(),
    weight: number("The team's share of contended resources, relative to other roles."),
    preemptible: boolean("Whether the master may stop the team's tasks to give other roles their share."),
    runAs: array(string(), "The Unix users of the team's tasks, the default first. If empty, only `subgroups` have a policy."),
    subgroups: record(array(string()), "The subgroups that have their own Unix users, with those users."),
    policy: teamPolicySchema,
  },
  "A top-level group, a role, a quota, a weight and a policy.",
);
export type Team = Infer<typeof teamSchema>;

const { fields } = teamSchema;

type PolicyChange = { readonly [Member in keyof TeamPolicy]?: TeamPolicy[Member] | null };

export const teamChangeSchema = object(
  {
    guarantee: fields.guarantee.optional(),
    limit: fields.limit.optional(),
    enforcesDiskLimit: fields.enforcesDiskLimit,
    weight: fields.weight.optional(),
    preemptible: fields.preemptible.optional(),
    runAs: fields.runAs.describe("The Unix users of the team's tasks, the default first.").optional(),
    policy: object(
      Object.fromEntries(Object.entries(teamPolicySchema.fields).map(([name, member]) => [name, member.nullable()])),
      "The members of the policy to replace. `null` removes a member.",
    ).optional() as Schema<PolicyChange | undefined>,
  },
  "The settings to replace. The others stay as they are.",
);
export type TeamChange = Infer<typeof teamChangeSchema>;

export const teamRequestSchema = teamChangeSchema.extend({ name: fields.name }, "A new team.");
export type TeamRequest = Infer<typeof teamRequestSchema>;

const teamStatusSchema = teamSchema.extend({
  members: array(string(), "The deployers and framework accounts of the team."),
  used: amounts(
    "The allocated and reserved resources of the role and its sub-roles. `disk` is at least `storedMiB`. Absent if no master leads.",
  ).optional(),
  storedMiB: number(
    "What the team's volumes and running tasks store. It is measured only if the team has a disk limit.",
  ).optional(),
  warnings: array(string(), "The settings that do not have their full effect, and why."),
});
export type TeamStatus = Infer<typeof teamStatusSchema>;

const params = { name: "The name of the team." };

export const teamOperations = {
  listTeams: {
    method: "GET",
    path: "/teams",
    access: "principal",
    summary: "List teams with their usage; a deployer or framework account gets only its own",
    response: object({ teams: array(teamStatusSchema, "The teams.") }, "The teams that the caller may see."),
  },
  addTeam: {
    method: "POST",
    path: "/teams",
    access: "admin",
    summary: "Add a team",
    body: teamRequestSchema,
    response: teamStatusSchema,
    status: 201,
    errors: ["alreadyExists"],
  },
  changeTeam: {
    method: "POST",
    path: "/teams/{name}",
    access: "admin",
    summary: "Change the quota, weight or policy of a team",
    params,
    body: teamChangeSchema,
    response: teamStatusSchema,
    errors: ["notFound"],
  },
  removeTeam: {
    method: "DELETE",
    path: "/teams/{name}",
    access: "admin",
    summary: "Remove a team that has no members, apps, jobs, frameworks or reservations",
    params,
    errors: ["notFound", "conflict"],
  },
} as const;
