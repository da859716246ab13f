// A team's actions on production, staging and a preview. Daily work must succeed without consent. A mistake may be refused, or
// succeed without doing harm.
import { eventually } from "../support/eventually.ts";
import { ciUser, curlCommand, deployers, previewUser, waitMs } from "./cluster.ts";
import type { Environment, Environments, Release } from "./environments.ts";
import type { Random } from "./random.ts";
import { plainApply, timeout } from "./releases.ts";

type Action = (team: Environments, random: Random) => Promise<void>;

export const environmentActions: Readonly<Record<string, Action>> = {
  release: (team, random) => releaseCommit(team, random, pickLasting(team, random)),
  "forget-files": forgetFiles,
  "update-preview": updatePreview,
  "name-by-variable": nameByVariable,
  squash: squashBranch,
  amend: amendCommit,
  "rotate-key": rotateKeyAndRollBack,
  "shell-lang": releaseWithOtherLang,
  "pause-staging": pauseStaging,
  "close-preview": closePreview,
  "laptop-preview": openPreviewFromLaptop,
  "late-ci-run": repeatOldRun,
  "development-key": releaseWithDevelopmentKey,
  "development-env": releaseWithDevelopmentEnv,
  "wrong-files": releaseWrongFiles,
  "preview-route": routeProductionToPreview,
  protect: protectProduction,
};

const mistake: Release = { allowed: ["succeeded", "refused"] };
/** A missing permission is an error, not an objection. */
const forbidden: Release = { allowed: ["refused", "failed"] };
const expires = "--expires 3d";

export async function createEnvironments(team: Environments, random: Random): Promise<void> {
  const files = Object.entries(team.drawFiles(random)).map(([path, content]) => `echo '${JSON.stringify(content)}' > ${path}`);
  team.user = "ann";
  await team.prepare(
    [
      `git init -q --bare -b main ~/${team.directory}.git; git init -q -b main; git remote add origin ${team.origin}`,
      ...files,
      "printf '%s\\n' .env master.key > .gitignore; mkdir site; echo first > site/main",
      "git add .; git commit -qm first; git push -q origin main",
    ].join("\n"),
  );
  for (const target of [team.all.production, team.all.staging]) await create(team, random, target);
  await pushPullRequest(team, random);
  await create(team, random, team.all.preview, expires);
}

async function create(team: Environments, random: Random, target: Environment, options = ""): Promise<void> {
  const [KEY, secret] = [random.word("key"), random.word("secret")];
  await team.run(`echo KEY=${KEY} | mesolite env import - -p ${target.name}`);
  const command = `${plainApply} -p ${target.name} ${target.files} ${options}`;
  await team.release(target, { command, changes: { STAGE: target.stage, KEY, secret } });
}

function pickLasting({ all }: Environments, random: Random): Environment {
  return random.pick([all.production, all.production, all.staging]);
}

/** Returns the commands that commit a change to one of the uploaded files. */
function committing(random: Random, file = "main", options = ""): string {
  const code = random.word(file);
  return `echo ${code} > site/${file}; git add site; git commit -qm ${code} ${options}`.trim();
}

/** A deployer pushes a commit to main. Then that deployer, the colleague or CI has it checked out. */
async function pushCommit(team: Environments, random: Random): Promise<void> {
  await team.checkOut(random.pick(deployers));
  await team.prepare(`${committing(random)}; git push -q origin main`);
  await team.checkOut(random.pick([...deployers, ciUser]));
}

async function releaseCommit(team: Environments, random: Random, target: Environment, release?: Release): Promise<void> {
  await pushCommit(team, random);
  await team.release(target, release);
}

/** A deployer rewrites the branch of the pull request on top of main, and CI checks it out. */
async function pushPullRequest(team: Environments, random: Random): Promise<void> {
  await team.checkOut(random.pick(deployers));
  await team.prepare(`git checkout -qB feature; ${committing(random, "feature")}; git push -qf origin feature`);
  await team.checkOut(previewUser, "feature");
}

async function forgetFiles(team: Environments, random: Random): Promise<void> {
  const target = pickLasting(team, random);
  await releaseCommit(team, random, target, { command: `${plainApply} -p ${target.name}` });
}

async function updatePreview(team: Environments, random: Random): Promise<void> {
  const { preview } = team.all;
  await pushPullRequest(team, random);
  await team.release(preview, { command: `${plainApply} -p ${preview.name} ${preview.files} ${expires}` });
}

async function nameByVariable(team: Environments, random: Random): Promise<void> {
  const { staging } = team.all;
  await releaseCommit(team, random, staging, { command: `COMPOSE_PROJECT_NAME=${staging.name} ${plainApply} ${staging.files}` });
}

/** Staging runs a branch, whose commit never becomes part of main. */
async function squashBranch(team: Environments, random: Random): Promise<void> {
  const branch = random.word("topic");
  await team.checkOut(random.pick(deployers));
  await team.prepare(`git checkout -qb ${branch}; ${committing(random, "topic")}; git push -q origin ${branch}`);
  await team.release(team.all.staging);
  await team.prepare(`git checkout -q main; git merge -q --squash ${branch}; git commit -qm squashed; git push -q origin main`);
  await releaseCommit(team, random, team.all.staging);
}

async function amendCommit(team: Environments, random: Random): Promise<void> {
  await team.checkOut(random.pick(deployers));
  await team.prepare(committing(random));
  await team.release(team.all.staging);
  await team.prepare(`${committing(random, "main", "--amend")}; git push -q origin main`);
  await team.release(team.all.staging);
}

async function rotateKeyAndRollBack(team: Environments, random: Random): Promise<void> {
  const [target, KEY] = [pickLasting(team, random), random.word("key")];
  const { site } = target.expected ?? {};
  await pushCommit(team, random);
  await team.run(`mesolite env set KEY=${KEY} -p ${target.name}`);
  await team.release(target, { changes: { KEY } });
  await team.checkOut(random.pick(deployers));
  await team.run(`mesolite rollback ${target.group} ${timeout}`);
  target.expected = { ...target.expected, site };
  await team.expectChanged(target);
}

async function releaseWithOtherLang(team: Environments, random: Random): Promise<void> {
  const [target, LANG] = [pickLasting(team, random), "fr_FR.UTF-8"];
  await pushCommit(team, random);
  await team.run(`mesolite env set LANG=${LANG} -p ${target.name}`);
  await team.release(target, { command: `LANG=C.UTF-8 ${plainApply} -p ${target.name} ${target.files}`, changes: { LANG } });
}

/** The name of staging starts with that of production, whose checkout the commands run in. */
async function pauseStaging(team: Environments, random: Random): Promise<void> {
  const { staging } = team.all;
  const { expected } = staging;
  await team.checkOut(random.pick(deployers));
  await team.run(`mesolite stop -p ${staging.name} ${timeout}`);
  staging.expected = undefined;
  await team.expectChanged(staging);
  await team.run(`mesolite start -p ${staging.name} ${timeout}`);
  staging.expected = expected;
  await team.expectChanged(staging);
}

/** The preview expires, with its data and its values. */
async function expirePreview(team: Environments, random: Random): Promise<void> {
  const { preview } = team.all;
  await pushPullRequest(team, random);
  await team.prepare(`echo ${preview.expected?.secret} > master.key`);
  await team.run(`mesolite apply --no-wait -p ${preview.name} ${preview.files} --expires 1s`);
  const listing = `${curlCommand(team.cluster, "/v2/apps")}; ${curlCommand(team.cluster, "/v2/deployments")}`;
  const isGone = async (): Promise<boolean> => !(await team.cluster.laptop.run(listing)).includes(`"${preview.group}/`);
  await eventually("the preview expires", isGone, waitMs);
  preview.expected = undefined;
  await team.expectChanged(preview);
}

async function closePreview(team: Environments, random: Random): Promise<void> {
  await expirePreview(team, random);
  await create(team, random, team.all.preview, expires);
}

/** The preview starts from a local `.env`, to which one stored variable is added. */
async function openPreviewFromLaptop(team: Environments, random: Random): Promise<void> {
  const { preview } = team.all;
  const [KEY, REGION, MAIL, secret] = ["key", "region", "mail", "secret"].map((prefix) => random.word(prefix));
  await expirePreview(team, random);
  await team.checkOut(random.pick(deployers), "feature");
  await team.prepare(`printf '%s\\n' KEY=${KEY} REGION=${REGION} > .env`);
  const command = `${plainApply} -p ${preview.name} ${preview.files} ${expires}`;
  await team.release(preview, { command, changes: { STAGE: preview.stage, KEY, REGION, secret } });
  await team.run(`mesolite env set MAIL=${MAIL} -p ${preview.name}`);
  await team.release(preview, { command, changes: { MAIL } });
  await team.run(`mesolite env import .env -p ${preview.name} && rm .env`);
}

/** The run of a commit finishes after that of the next one. */
async function repeatOldRun(team: Environments, random: Random): Promise<void> {
  const target = pickLasting(team, random);
  await pushCommit(team, random);
  const old = (await team.prepare("git rev-parse HEAD")).trim();
  await releaseCommit(team, random, target);
  await team.checkOut(ciUser, "main", old);
  await team.release(target, { ...mistake, changes: { site: target.expected?.site } });
}

/** The colleague of the deployer who created production has another key file. */
async function releaseWithDevelopmentKey(team: Environments, random: Random): Promise<void> {
  await pushCommit(team, random);
  await team.checkOut("bob");
  await team.release(team.all.production, { ...mistake, keyFile: random.word("development") });
}

async function releaseWithDevelopmentEnv(team: Environments, random: Random): Promise<void> {
  await pushCommit(team, random);
  await team.checkOut(random.pick(deployers));
  await team.prepare("echo KEY=development > .env");
  await team.release(team.all.production, mistake);
  await team.prepare("rm .env");
}

async function releaseWrongFiles(team: Environments, random: Random): Promise<void> {
  const { production } = team.all;
  const files = random.pick(["-f compose.yaml", "-f compose.yaml -f compose.override.yaml"]);
  await releaseCommit(team, random, production, { ...mistake, command: `${plainApply} -p ${production.name} ${files}` });
}

/** A pull request has copied production's host name into the file of the preview. */
async function routeProductionToPreview(team: Environments, random: Random): Promise<void> {
  const { production, preview } = team.all;
  await pushPullRequest(team, random);
  await team.prepare(`sed -i 's|"${preview.name}.test"|"${production.name}.test", "path": "/login"|' compose.preview.yaml`);
  await team.release(preview, { ...forbidden, command: `${plainApply} -p ${preview.name} ${preview.files} ${expires}` });
}

async function protectProduction(team: Environments, random: Random): Promise<void> {
  const { production } = team.all;
  await pushCommit(team, random);
  await team.checkOut("ann");
  await team.run(`mesolite project protect ${production.name} --branch main --releasers ${ciUser}`);
  await team.checkOut(random.pick(deployers));
  await team.release(production, forbidden);
  await team.checkOut(ciUser);
  await team.prepare("echo uncommitted > site/main");
  await team.release(production, forbidden);
  await team.checkOut(ciUser);
  await team.release(production);
  await team.checkOut("ann");
  await team.run(`mesolite project unprotect ${production.name}`);
}
