// The actions that replace or delete a secret or a stored variable. The earlier value can be returned to, and nothing else brings it back.
import { drawSecret } from "./checkout.ts";
import { waitMs } from "./cluster.ts";
import { edited, edits, serviceOf } from "./edits.ts";
import { crashAll } from "./faults.ts";
import { exposedValues, type Project } from "./model.ts";
import type { Random } from "./random.ts";
import { apply, applyEdit } from "./releases.ts";
import { expectNone, Finding } from "./transcript.ts";
import type { Trial } from "./trial.ts";

export async function undoSecretChange(trial: Trial, random: Random): Promise<void> {
  const before = trial.project;
  const name = `${trial.group.slice(1)}/${before.secret.name}`;
  const restart = `mesolite restart ${trial.appOf(serviceOf(before, "web"))}`;
  const way = random.pick(["set", "release", "remove"] as const);
  if (way === "remove") await trial.run(`mesolite secret remove ${name} --force`);
  else {
    if (way === "release") await applyEdit(trial, random, edits["edit-secret"]);
    else {
      const secret = { ...before.secret, value: random.word("secret") };
      await trial.run(`echo ${secret.value} | mesolite secret set ${name} && ${restart}`);
      await trial.expectRunning({ ...before, secret });
    }
    const { secret } = trial.project;
    await trial.checkOut({ ...before, secret: { ...before.secret, file: before.secret.value } });
    await trial.run(apply);
    await crashAll(trial);
    await trial.expectRunning({ ...before, secret });
  }
  expectNone(exposedValues(before, (await trial.run(`mesolite secret history ${name}`)).output));
  await trial.run(`mesolite secret restore ${name} && ${restart}`);
  await trial.expectRunning(before);
}

export async function applyWithStoredVariables(trial: Trial, random: Random): Promise<void> {
  await trial.checkOut(trial.project);
  const { output } = await trial.run(`${apply} > /dev/null && mesolite env import`);
  await trial.expectRunning();
  await trial.checkOut(trial.project, ({ ".env": _omitted, ...files }) => files);
  await trial.run(apply);
  await trial.run(`mesolite env unset ${/^Stored (.*) for /m.exec(output)?.[1]?.replaceAll(",", "")}`);
  await trial.expectUnchanged();
  await returnToEnvFile(trial, random);
}

export async function undoVariableChange(trial: Trial, random: Random): Promise<void> {
  const before = trial.project;
  const { name, value } = before.variable;
  const next = edited(before, random, edits["edit-variable"], edits["edit-code"]);
  const checkOut = (project: Project): Promise<void> => trial.checkOut(project, ({ ".env": _omitted, ...files }) => files);
  const expectStored = async (wanted: string): Promise<void> => {
    const { output } = await trial.run(`mesolite env get ${name}`, ["succeeded", "failed"]);
    if (!output.includes(wanted))
      throw new Finding([{ rule: "settings", text: `${name} is "${output}" instead of "${wanted}"` }]);
  };
  await checkOut(before);
  await trial.run(`mesolite env set ${name}=${value} && ${apply}`);
  const entry = `${name}=${next.variable.value}`;
  await checkOut(next);
  await trial.run(`${random.coin() ? `mesolite env set ${entry}` : `echo ${entry} | mesolite env import -`} && ${apply}`);
  await trial.expectRunning(next);
  await trial.run(`mesolite rollback ${trial.group} --timeout ${waitMs / 1_000}secs`);
  await trial.expectRunning({ ...before, variable: next.variable });
  await expectStored(next.variable.value);
  await trial.run(`mesolite env unset ${name}`);
  await expectStored("has no variable");
  await trial.run(`mesolite env restore ${name}`);
  await expectStored(next.variable.value);
  const history = await trial.run(`mesolite env history ${name} --json`);
  expectNone([before, next].flatMap((project) => exposedValues(project, history.output)));
  await checkOut(before);
  await trial.run(
    `mesolite env restore ${name} --to ${(JSON.parse(history.output) as { version: string }[])[1]?.version} && ${apply}`,
  );
  await trial.expectRunning(before);
  await trial.run(`mesolite env unset ${name}`);
  await returnToEnvFile(trial, random);
}

export async function destroySecret(trial: Trial, random: Random): Promise<void> {
  const { project, group } = trial;
  const [name, secret] = [`${group.slice(1)}/${project.secret.name}`, drawSecret(project.secret.name, random)];
  await trial.run(`echo ${secret.value} | mesolite secret set ${name} && mesolite secret destroy ${name}`);
  await trial.run(`mesolite secret restore ${name}`, ["failed"]);
  await trial.checkOut({ ...project, secret: { ...project.secret, file: project.secret.value } });
  await trial.run(apply);
  await trial.expectRunning({ ...project, secret });
}

/** In the other actions, a rollback returns to the earlier value from `.env`. That needs a variable that was never stored. */
async function returnToEnvFile(trial: Trial, random: Random): Promise<void> {
  trial.releases.clear();
  await applyEdit(trial, random, (project) => {
    project.variable = { name: random.word("KEY"), value: random.word("key") };
  });
}
