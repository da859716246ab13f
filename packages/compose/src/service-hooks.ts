/** Converts `post_start` and `pre_stop`. Each function throws `InvalidValue`. */
import type { AppInput } from "@mesolite/api";
import { shellWord } from "@mesolite/base";
import {
  booleanOf,
  entriesOf,
  field,
  itemsOf,
  optionalField,
  pairsOf,
  refusalText,
  requiredField,
  textOf,
  refuseOtherKeys,
  wordsOf,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import type { Problems } from "./problems.ts";

type Hook = NonNullable<AppInput["afterStart"]>[number];

function hookOf(node: Node, service: Node, problems: Problems): Hook {
  refuseOtherKeys(node, ["command", "user", "privileged", "working_dir", "environment"], problems);
  const variables = entriesOf(optionalField(node, "environment", pairsOf)).filter(([, value]) => value.kind !== "null");
  const user = optionalField(node, "user", textOf) || undefined;
  return {
    args: wordsOf(requiredField(node, "command"), problems),
    env: variables.length > 0 ? Object.fromEntries(variables.map(([name, value]) => [name, textOf(value)])) : undefined,
    workdir: optionalField(node, "working_dir", textOf) || undefined,
    user: user === optionalField(service, "user", textOf) ? undefined : user,
    privileged: optionalField(node, "privileged", booleanOf) || undefined,
  };
}

export function afterStartOf(service: Node, problems: Problems): AppInput["afterStart"] {
  const hooks = itemsOf(field(service, "post_start")).map((node) => hookOf(node, service, problems));
  return hooks.length > 0 ? hooks : undefined;
}

export function beforeKillOf(service: Node, problems: Problems): AppInput["beforeKill"] {
  const commands = itemsOf(field(service, "pre_stop")).map((node) => {
    const { args, env, workdir, ...access } = hookOf(node, service, problems);
    for (const key of ["user", "privileged"] as const)
      if (access[key])
        problems.error(
          requiredField(node, key),
          refusalText("not supported; pre_stop has the user and privileges of the service"),
        );
    const words = [...(env ? ["env", ...Object.entries(env).map((pair) => pair.join("="))] : []), ...args];
    return `${workdir === undefined ? "" : `cd ${shellWord(workdir)} && `}exec ${words.map(shellWord).join(" ")}`;
  });
  if (commands.length === 0) return undefined;
  return { cmd: commands.length === 1 ? commands[0]! : commands.map((command) => `(${command})`).join(" && ") };
}
