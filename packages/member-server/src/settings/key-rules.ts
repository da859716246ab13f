/** The flags that are not ordinary settings. A pattern matches a whole key, and `*` stands for any part of a name. */

export function keys(...lists: readonly string[]): RegExp {
  return new RegExp(`^(${lists.join(" ").replaceAll(".", "\\.").replaceAll("*", "\\w*").replaceAll(" ", "|")})$`);
}

const addresses = keys(
  "master.ip agent.ip master.port agent.port master.hostname agent.hostname *.hostname_lookup *.advertise_*",
  "marathon.hostname marathon.http*_address marathon.https_port",
);
const locations = keys(
  "*.work_dir *.data_dir *.runtime_dir *.resolver_dir *.audit_log agent.cgroups_root agent.systemd_enable_support",
);

/** Running tasks and volumes depend on these, so they can be neither changed nor removed. */
export const permanentKeys = keys(
  "marathon.framework_name marathon.mesos_role marathon.secret_key_file marathon.mesos_authentication_principal",
  "marathon.mesos_user marathon.checkpoint agent.cgroups_root agent.runtime_dir agent.jwt_secret_key *.zk_ssl_* *.zk_sasl_*",
);

const refusals: readonly (readonly [RegExp, string])[] = [
  [keys("*.help *.version agent.recover dns.prepare dns.cleanup"), "it makes the daemon exit"],
  [addresses, "other machines depend on this address. To move a machine, run `mesolite join --ip ADDRESS` on it"],
  [keys("agent.switch_user"), "the tasks of every team would run as root"],
  [keys("backup.recovery_passphrase"), "it is derived from the cluster's keys. To add a passphrase, set backup.passphrase"],
  [keys("backup.rebuilds"), "it follows `mesolite init --restore` and `mesolite cluster confirm-rebuild`"],
  [keys("marathon.web_host"), "it follows proxy.web_host"],
  [locations, "Mesolite manages the files and the processes of each machine"],
  [permanentKeys, "running tasks or stored data depend on it. Choose it when you run `mesolite init`"],
  [
    keys(
      "*.master *.marathon *.zk *.daemon_ports master.quorum master.registry master.cluster agent.cluster_members_file",
      "marathon.ha marathon.artifact_peers marathon.cluster_api marathon.disable_http marathon.ssl_keystore_* dns.config",
      "*.cluster_network proxy.daemon_addresses master.restarting_agents *.zk_digests_file",
    ),
    "Mesolite connects the daemons itself",
  ],
  [
    keys("*.acls *.*credential* *.authenticate* *.*authenticators marathon.mesos_authentication* marathon.proxy_principals"),
    "Mesolite manages accounts and permissions. Use `mesolite user` and `mesolite team`",
  ],
  [
    keys("master.whitelist master.require_agent_domain master.roles master.root_submissions *.firewall_rules"),
    "it could cut machines or Marathon off from the master",
  ],
];

/** Returns the reason why a key cannot be set, if there is one. */
export function refusalOf(key: string): string | undefined {
  return refusals.find(([pattern]) => pattern.test(key))?.[1];
}

/** No value of these is right for all machines. */
export const machineOnlyKeys = keys("agent.resources agent.attributes agent.nvidia_gpu_devices proxy.hostname");

const hardware = keys(
  "*.ip *.*_ip *.port *.*_port master.domain agent.domain marathon.ssl_keystore_* dns.vip_range dns.vip_mode",
  "agent.containerizers agent.isolation agent.default_role agent.cdi_spec_dirs agent.eth0_name agent.network_link_speed agent.recover",
);

/** These need a file or an isolator that another machine may lack, and would then keep its daemon from starting. */
const dependents = keys(
  "*.http_token_audience agent.cgroups_io_limit agent.*gress_* agent.qos_controller agent.resource_estimator",
);

/** Whether a flag of `init` describes that machine, whatever its value. */
export function describesMachine(key: string): boolean {
  return [machineOnlyKeys, hardware, dependents, addresses, locations].some((pattern) => pattern.test(key));
}

/** The URL of a webhook often is its only credential. */
const secretKeys = keys(
  "*.*password *.*passphrase *.*secret *.*token *.*api_key *.*access_key backup.*s3_secret_key backup.ssh_key",
  "agent.docker_config agent.executor_environment_variables marathon.http_endpoints marathon.sentry",
  "marathon.acme_dns_environment",
);

export function isSecret(key: string, value: string): boolean {
  if (/^backup\.(prune_)?repository$/.test(key) && /^sftp:\/\/[^:@]*@/.test(value)) return false; // A user name without a password.
  return secretKeys.test(key) || /:\/\/[^/@\s]*@|[?&]\w*(key|secret|token|password)=/i.test(value);
}
