import { type Acls, groupsWithoutPolicy, missingPolicyText, parseAcls } from "@mesolite/http-api";
import type { Flags, Log } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";

type Program = "master" | "agent" | "marathon";

/** The rules of `--acls`: one file for a whole cluster, of which each daemon obeys what it does itself. @throws StartError */
export function aclsFlag(program: Program, flags: Flags, log: Log, exitStatus?: number): Acls | undefined {
  const text = flags.string("acls");
  if (text === undefined) return undefined;
  const wrong = (problem: string): StartError => new StartError(`${program}: --acls${problem}`, exitStatus);
  if (!text.startsWith("{")) throw wrong(`=${text}: expected JSON, or the whole path of a file that holds it`);
  const acls = parseAcls(text);
  if (!acls.ok) throw wrong(`: ${acls.error}`);
  if (namesPrincipals(acls.value)) for (const line of unproven(program, flags)) log.warn(line);
  const groups = program === "marathon" ? groupsWithoutPolicy(acls.value) : [];
  if (groups.length > 0) log.warn(`--acls: ${missingPolicyText(groups)}`);
  return acls.value;
}

/** Who need not prove who he is, though rules speak of somebody in particular. */
function unproven(program: Program, flags: Flags): readonly string[] {
  const frameworks = program === "master" ? missing(flags, ["authenticate_frameworks", "authenticate_http_frameworks"]) : "";
  const people = missingForPeople(program, flags);
  return [
    ...(frameworks ? [`--acls: frameworks are believed who they say they are: see ${frameworks}`] : []),
    ...(people ? [`--acls: rules that name principals speak of nobody where nobody has to say who he is: see ${people}`] : []),
  ];
}

function missingForPeople(program: Program, flags: Flags): string {
  if (program !== "marathon") return missing(flags, ["authenticate_http_readonly", "authenticate_http_readwrite"]);
  const locks = ["http_credentials", "http_credentials_file", "http_token_keys"];
  return locks.some((name) => flags.isSet(name)) ? "" : "--http_credentials_file";
}

function missing(flags: Flags, names: readonly string[]): string {
  return names
    .filter((name) => !flags.bool(name))
    .map((name) => `--${name}`)
    .join(", ");
}

/** Whether a rule speaks of somebody in particular. */
function namesPrincipals({ rules }: Acls): boolean {
  return Object.values(rules).some((list) => list.some(({ principals }) => typeof principals === "object"));
}
