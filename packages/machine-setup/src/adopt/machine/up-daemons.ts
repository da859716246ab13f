import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import type { ServiceComponent } from "@mesolite/member-server/parts";
import { givenFlags } from "./daemon-command.ts";
import { jsonOf, namesIn, textOf } from "./local-processes.ts";
import type { FoundDaemon, SurveyRequest, Values } from "./machine-survey.ts";

const ownOption = /^--(dir|agents|\w+-port|network-\w+|no-dns|no-proxy)(?:=(.*))?$/s;

export function isUpDir(dir: string): boolean {
  return ["agent-1/meta", "master", "marathon"].every((name) => existsSync(`${dir}/${name}`));
}

export function upDirOf(workDir: string): string | undefined {
  return /^agent-\d+$/.test(basename(workDir)) && isUpDir(dirname(workDir)) ? dirname(workDir) : undefined;
}

/** Returns the daemons that `mesolite up ARGS` runs, with one agent for each directory. @throws for an unknown flag */
export function upDaemons(
  { settingFiles, daemons }: SurveyRequest,
  origin: Omit<FoundDaemon, "name" | "flags">,
  args: readonly string[],
  env: Values = {},
  cwd = "/",
): FoundDaemon[] {
  const words: string[] = [];
  for (const word of args) if (word !== "--") words.push(word.startsWith("--") ? word : `${words.pop()}=${word}`);
  const options = new Map(words.map((word) => ownOption.exec(word) ?? []).map(([, name, value = ""]) => [name, value]));
  const option = (name: string): string | undefined =>
    options.get(name) ?? env[`MESOLITE_${name.toUpperCase().replace("-", "_")}`];
  const upDir = resolve(cwd, option("dir") ?? "var");
  const assigned = settingFiles?.assignUpFlags(words.filter((word) => !ownOption.test(word))) ?? {};
  const stored = jsonOf(`${upDir}/agent-flags.json`);
  const daemon = (name: ServiceComponent, preset: Values): FoundDaemon[] => {
    if (option(`no-${name}`) !== undefined) return [];
    const section = daemons?.find((one) => one.name === name);
    const argv = name === "agent" && Array.isArray(stored) ? stored.map(String) : (assigned[name] ?? []);
    return [{ ...origin, name, upDir, flags: { ...preset, ...(section && givenFlags(section, argv, {}, cwd)) } }];
  };
  const [ip, port, resolver_dir] = ["127.0.0.1", option("master-port") ?? "5050", `${upDir}/run/dns`];
  const [master, data_dir, http_port] = [`${ip}:${port}`, `${upDir}/marathon`, option("marathon-port") ?? "8080"];
  const agent = {
    master,
    runtime_dir: `${upDir}/run`,
    resolver_dir,
    enforce_container_disk_quota: "true",
    private_ports: "compose",
  };
  const dnsPort = option("dns-port") ?? (process.getuid?.() === 0 ? undefined : "8053");
  const vip_range = /--vip_range=(\S+)/.exec(textOf(`${resolver_dir}/resolv.conf`))?.[1];
  return [
    ...daemon("master", { ip, port, work_dir: `${upDir}/master` }),
    ...daemon("marathon", { master, http_address: ip, http_port, data_dir, artifact_store: `${data_dir}/artifacts` }),
    ...namesIn(upDir).flatMap((name) =>
      /^agent-\d+$/.test(name) ? daemon("agent", { ...agent, work_dir: `${upDir}/${name}` }) : [],
    ),
    ...daemon("dns", {
      work_dir: `${upDir}/dns`,
      resolver_dir,
      ...(dnsPort && { port: dnsPort }),
      ...(vip_range && { vip_range }),
    }),
    ...daemon("proxy", { work_dir: `${upDir}/proxy`, port: option("proxy-port") ?? "8000", admin_port: "8404" }),
  ];
}
