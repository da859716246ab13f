import { posix } from "node:path";
import type { Project, ProtectionRequest } from "@mesolite/api";
import type { ClientError } from "@mesolite/client";
import { idSegmentOf } from "@mesolite/compose";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { marathonAt, required } from "../cluster/request.ts";
import { resolveProject } from "../compose/resolve-service.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, type ListingOptions, showListing } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";
import { projectTable, projectText, protectionText } from "./project-text.ts";

type Options = Addresses & ListingOptions & ProtectionRequest & { readonly projectName?: string };

export function addProjectCommand(program: Command): void {
  const project = program
    .command("project")
    .usage("[show] [NAME] | list | protect [NAME] | unprotect [NAME]")
    .description("Show what the cluster records about a Compose project, and protect it");
  const add = (name: string, description: string, run: (id: string, options: Options) => Promise<void>): Command => {
    const command = addAddresses(project.command(name, { isDefault: name === "show" }).description(description));
    return command
      .argument("[name]", "the name or ID of the project; the default is that of the directory")
      .option("-p, --project-name <name>", "same as the argument")
      .action((given: string | undefined, options: Options) =>
        report(async () => run(await findProject(given ?? options.projectName, options), options)),
      );
  };
  addListingOptions(add("show", "show its files, release, host names, data and protection", show));
  addListingOptions(addAddresses(project.command("list").description("list the projects"))).action((options: Options) =>
    report(() => list(options)),
  );
  add("protect", "limit who may change it, and from where; an omitted option keeps its value", protect)
    .option("--branch <name>", "release it only from a clean checkout of this branch")
    .option("--releasers <names>", "let only these users and tokens change it, such as ci,ann; repeatable", addNames);
  add("unprotect", "lift its protection", unprotect);
}

function addNames(text: string, names: readonly string[] = []): readonly string[] {
  return [...names, ...text.split(/[\s,]+/).filter(Boolean)];
}

function rejectionText({ code, body }: ClientError): string {
  return code === "routeNotFound" ? "Apache Marathon has no projects" : problemText(body);
}

/** A name that only one deployed project has needs no team, which an administrator lacks. */
async function findProject(projectName: string | undefined, { marathon }: Options): Promise<string> {
  if (projectName === undefined || projectName.includes("/")) return resolveProject({ projectName, marathon });
  const all = await required(marathonAt(marathon).projects.list(), rejectionText);
  const ids = all.flatMap(({ id }) => (posix.basename(id) === idSegmentOf(projectName) ? id : []));
  if (ids.length > 1) throw new CommandError(`Several projects have the name ${projectName}. Specify ${ids.join(" or ")}`);
  return ids[0] ?? resolveProject({ projectName, marathon });
}

function read(id: string, { marathon }: Options): Promise<Project> {
  const absent = `${id} is not a deployed Compose project. "mesolite project list" shows all`;
  return required(marathonAt(marathon).projects.get(id), (error) =>
    error.code === "groupNotFound" ? absent : rejectionText(error),
  );
}

function list(options: Options): Promise<void> {
  return showListing(options, async () => {
    const projects = await required(marathonAt(options.marathon).projects.list(), rejectionText);
    return {
      json: projects,
      text: (width) => projectTable(projects, width),
      empty: 'There are no projects. Deploy one with "mesolite apply"',
    };
  });
}

function show(id: string, options: Options): Promise<void> {
  return showListing(options, async () => {
    const client = marathonAt(options.marathon);
    const [project, [services, volumes, { variables }, secrets]] = await Promise.all([
      read(id, options),
      required(
        Promise.all([
          client.services.list({ app: id }),
          client.volumes.list({ app: id }),
          client.projects.variables(id),
          client.secrets.list(),
        ]),
        rejectionText,
      ),
    ]);
    const isOwn = (appId: string): boolean => posix.dirname(appId) === id;
    const details = {
      ...project,
      hosts: [...new Set(services.flatMap((service) => (isOwn(service.id) ? service.routes.map(({ host }) => host) : [])))],
      volumes: volumes.filter(({ appId, usedBy = [] }) => [appId, ...usedBy].some(isOwn)),
      variables,
      secrets: secrets.filter(({ name, apps }) => [`/${name}`, ...apps].some(isOwn)),
    };
    return { json: details, text: () => projectText(details) };
  });
}

async function protect(id: string, options: Options): Promise<void> {
  if (options.branch === undefined && options.releasers === undefined)
    throw new CommandError("Add --branch, --releasers or both, such as: --branch main --releasers ci");
  const { protection: old } = await read(id, options);
  const rules = { branch: options.branch ?? old?.branch, releasers: options.releasers ?? old?.releasers };
  const { body: protection } = await required(marathonAt(options.marathon).projects.protect(id, rules), rejectionText);
  await print(`${id} is protected: ${protectionText(protection)}\n`);
  if (protection.releasers && protection.protectedBy === undefined)
    writeErr(
      `warning: this cluster has no logins, so no caller is a releaser. To change the project, run "mesolite project unprotect ${id}"\n`,
    );
}

async function unprotect(id: string, options: Options): Promise<void> {
  const { protection } = await read(id, options);
  if (!protection) return print(`${id} is not protected\n`);
  await required(marathonAt(options.marathon).projects.unprotect(id), rejectionText);
  const { branch, releasers } = protection;
  const rules = [branch && `--branch ${branch}`, releasers && `--releasers ${releasers.join(",")}`].filter(Boolean).join(" ");
  await print(`${id} is no longer protected\n`);
  writeErr(`To protect it again: mesolite project protect ${id} ${rules}\n`);
}
