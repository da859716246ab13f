import { oneLine } from "@mesolite/base";
import { Catalog, type Flags, isSecret, keys, refusalOf, valuesOfFlags } from "@mesolite/member-server/parts";
import { userName } from "./local-processes.ts";
import type { FoundDaemon, MachineSurvey, SurveyRequest, Values } from "./machine-survey.ts";
import { printable } from "./survey-lines.ts";

/** `takeOverMachine` keeps these. */
const inherited = keys(
  "agent.work_dir agent.hostname agent.runtime_dir agent.cgroups_root agent.jwt_secret_key *.resolver_dir dns.vip_range",
);

/** `mesolite config` refuses these, but `init` accepts them, and tasks or clients depend on them. */
const kept = keys(
  "master.port agent.port master.root_submissions *.firewall_rules dns.config",
  "marathon.framework_name marathon.mesos_role marathon.mesos_user marathon.checkpoint",
);

/** The member daemon needs its own values of these, besides those that `mesolite config` refuses. */
const replaced = keys(
  "*.log_dir *.quiet *.external_log_file agent.reconfiguration_policy agent.strict master.registry_strict",
  "marathon.artifact_store marathon.http_port marathon.webui_url marathon.mesos_leader_ui_url marathon.leader_proxy_ssl_*",
);

/** Their values are free-form, or may be a URL that is itself a credential. */
const unprinted = keys("agent.modules marathon.acme_directory");

/** Returns the flags of the managed daemons, and lines for the plan. The flags of the request take precedence. */
export function carriedFlags(
  survey: MachineSurvey,
  request: Pick<SurveyRequest, "daemons" | "flags">,
): { flags: Flags; lines: string[] } {
  const catalog = new Catalog(request.daemons);
  const overrides = valuesOfFlags(catalog, request.flags ?? {});
  const flags = { ...request.flags };
  const lines: string[] = [];
  for (const daemon of survey.daemons.filter(({ name }) => name !== "zookeeper")) {
    const lists: Record<"kept" | "replaced" | "dropped, because they have no effect", string[]> = {
      kept: [],
      replaced: [],
      "dropped, because they have no effect": [],
    };
    for (const [name, given] of Object.entries(withDefaults(daemon))) {
      const key = catalog.parseWord(daemon.name, `--${name}=${given}`)?.key ?? "";
      const value =
        key === "agent.attributes"
          ? given
              .split(/[;\n]/)
              .filter((one) => !/^\s*machine\s*:/.test(one))
              .join(";")
          : given;
      if (value !== given) lists.replaced.push("the attribute `machine` (see --name)");
      if (catalog.specs.get(key)?.effect !== "yes") lists["dropped, because they have no effect"].push(`--${name}`);
      else if (key in overrides) lists.replaced.push(`--${name}`);
      else if (survey.agent && inherited.test(key)) continue;
      else if (!kept.test(key) && (replaced.test(key) || refusalOf(key) !== undefined)) lists.replaced.push(`--${name}`);
      else {
        flags[daemon.name] = [...(flags[daemon.name] ?? []), ...catalog.wordsOf(key, value)];
        lists.kept.push(`--${name}=${isSecret(key, value) || unprinted.test(key) ? "HIDDEN" : oneLine(value, 100)}`);
      }
    }
    for (const [fate, words] of Object.entries(lists))
      if (words.length > 0) lines.push(printable(`Flags of ${daemon.name} that are ${fate}: ${words.join(" ")}`));
  }
  return { flags, lines };
}

/** Tasks run as Marathon's user by default, and must not become root. */
function withDefaults({ name, uid, flags }: FoundDaemon): Values {
  return name === "marathon" && uid !== process.getuid?.() ? { mesos_user: userName(uid), ...flags } : flags;
}
