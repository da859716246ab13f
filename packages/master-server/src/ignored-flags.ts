import { ignoredFlag } from "@mesolite/runtime";

/** Flags of the Apache Mesos master that are accepted, so that existing configurations work, but have no effect. */
export const ignoredFlags = [
  ignoredFlag("registry_fetch_timeout", "duration", "1mins", "Timeout for reading the registry"),
  ignoredFlag("registry_store_timeout", "duration", "20secs", "Timeout for writing the registry"),
  ignoredFlag("log_auto_initialize", "bool", "true", "Initialize an empty replicated log automatically"),
  ignoredFlag("modules", "content", undefined, "Native modules to load"),
  ignoredFlag("modules_dir", "path", undefined, "Directory of manifests of native modules"),
  ignoredFlag("allocator", "string", "hierarchical", "Allocator module. The hierarchical allocator is always used"),
  ignoredFlag("hooks", "list", undefined, "Native hook modules"),
  ignoredFlag("authorizers", "string", "local", "Authorizer module. The built-in authorizer (--acls) is always used"),
  ignoredFlag("master_contender", "string", undefined, "Native module for leader election"),
  ignoredFlag("master_detector", "string", undefined, "Native module for leader detection"),
  ignoredFlag("memory_profiling", "bool", "false", "Enable native heap profiling"),
  ignoredFlag("ip_discovery_command", "string", undefined, "Command that prints the IP address to listen on"),
  ignoredFlag("offer_constraints_re2_max_mem", "bytes", "4KB", "Memory limit for a regular expression in an offer constraint"),
] as const;
