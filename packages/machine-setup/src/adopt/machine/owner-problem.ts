import { shellWord } from "@mesolite/base";
import { isTrusted, textOf, userName } from "./local-processes.ts";
import type { FoundAgent } from "./machine-survey.ts";
import { printable } from "./survey-lines.ts";

/** Their members can become root. */
const adminGroups = /^(?:sudo|wheel|docker):.*:(.*)$/gm;
const rootsDir = "/var/lib/mesolite-adopted";

/**
 * The managed agent runs as root, so the owner of its files could become root. Running tasks depend on the owner and the path, so
 * the files can be taken away only from a stopped agent.
 */
export function ownerProblem({ uid, workDir }: FoundAgent, upDir: string | undefined): string | undefined {
  const user = userName(uid);
  const admins = [...textOf("/etc/group").matchAll(adminGroups)].flatMap(([, members = ""]) => members.split(","));
  if (isTrusted(uid) || process.env["SUDO_UID"] === String(uid) || admins.includes(user)) return undefined;
  const dir = shellWord(upDir ?? workDir);
  const problem = `The user ${user} is not an administrator, but could become root by changing the files in ${dir}. To keep the tasks running, add ${user} to the group sudo or wheel`;
  if (upDir === undefined) return `${problem}. Otherwise, drain this agent, and replace it with one that runs as root`;
  const commands = [
    `mesolite down --dir ${dir}`,
    `mv -T ${dir} ${rootsDir}`,
    `chown -R --from=${user} root: ${rootsDir}`,
    `mesolite init --adopt --adopt-dir ${rootsDir} -- --marathon.mesos_user=${user}`,
  ];
  const lines = [`${problem}. Otherwise, stop \`up\` and give its files to root, which restarts the apps:`, ...commands];
  return lines.map(printable).join("\n      sudo ");
}
