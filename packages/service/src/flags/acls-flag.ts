import { type Acls, groupsWithoutPolicy, missingPolicyText, parseAcls } from "@mesolite/http-api";
import type { Log } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";

type Program = "master" | "agent" | "marathon";

type AuthenticationSwitch = `authenticate_${"frameworks" | "http_frameworks" | "http_readonly" | "http_readwrite"}`;
type MarathonCredentialFlag = "http_credentials" | "http_credentials_file" | "http_token_keys";

/** `--acls`, and the authentication flags that the daemon has. */
type AclFlags = { readonly acls: string | undefined } & Partial<
  Readonly<Record<AuthenticationSwitch, boolean> & Record<MarathonCredentialFlag, string>>
>;

/** The rules of `--acls`: one file for a whole cluster, of which each daemon obeys what it does itself. @throws StartError */
export function aclsFlag(program: Program, flags: AclFlags, log: Log, exitStatus?: number): Acls | undefined {
  const text = flags.acls;
  if (text === undefined) return undefined;
  const wrong = (problem: string): StartError => new StartError(`${program}: --acls${problem}`, exitStatus);
  if (!text.startsWith("{")) throw wrong(`=${text}: expected JSON, or the absolute path of a JSON file`);
  const acls = parseAcls(text);
  if (!acls.ok) throw wrong(`: ${acls.error}`);
  if (namesPrincipals(acls.value)) for (const line of unproven(program, flags)) log.warn(line);
  const groups = program === "marathon" ? groupsWithoutPolicy(acls.value) : [];
  if (groups.length > 0) log.warn(`--acls: ${missingPolicyText(groups)}`);
  return acls.value;
}

/** Who need not prove who he is, though rules speak of somebody in particular. */
function unproven(program: Program, flags: AclFlags): readonly string[] {
  const frameworks = program === "master" ? missing(flags, ["authenticate_frameworks", "authenticate_http_frameworks"]) : "";
  const people = missingForPeople(program, flags);
  return [
    ...(frameworks
      ? [`--acls: frameworks can claim any principal while framework authentication is disabled: see ${frameworks}`]
      : []),
    ...(people ? [`--acls: ACLs that name principals never match while authentication is disabled: see ${people}`] : []),
  ];
}

function missingForPeople(program: Program, flags: AclFlags): string {
  if (program !== "marathon") return missing(flags, ["authenticate_http_readonly", "authenticate_http_readwrite"]);
  const locks = ["http_credentials", "http_credentials_file", "http_token_keys"] as const;
  return locks.some((name) => flags[name] !== undefined) ? "" : "--http_credentials_file";
}

function missing(flags: AclFlags, names: readonly AuthenticationSwitch[]): string {
  return names
    .filter((name) => !flags[name])
    .map((name) => `--${name}`)
    .join(", ");
}

/** Whether a rule speaks of somebody in particular. */
function namesPrincipals({ rules }: Acls): boolean {
  return Object.values(rules).some((list) => list.some(({ principals }) => typeof principals === "object"));
}
