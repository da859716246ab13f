/** The routes that protect a project and lift its protection. */
import { protectionRequestSchema } from "@mesolite/api";
import { err, ok, type Result, tokenPrincipalPrefix } from "@mesolite/base";
import type { ApiRequestEvent } from "../messages.ts";
import { forbidden } from "../permissions/permissions.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { forgetRemovedProjects } from "../volumes/forget-removed-projects.ts";
import { violation } from "../runspec/failure.ts";
import { absoluteId, segmentsOf } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { StoredProject } from "../state/project-state.ts";
import type { Write } from "./request.ts";
import { json, refusalResponse } from "./responses.ts";

/**
 * Any user who may change a project can protect it. From then on, the protection belongs to that user and the administrators. A
 * token has no say, because an edit of a pipeline's files could then lift it.
 */
function ownedProject(state: MarathonState, id: string, request: ApiRequestEvent): Result<StoredProject, Refusal> {
  const refusal = forbidden(state, request, "update_apps", id) ?? forbidden(state, request, "delete_apps", id);
  if (refusal) return err(refusal);
  const [project, { principal }] = [state.projects.get(id), request];
  if (!project) return err({ kind: "notFound", code: "groupNotFound", message: `${id} is not a deployed Compose project` });
  if (principal?.startsWith(tokenPrincipalPrefix))
    return err({ kind: "forbidden", message: "A token cannot change the protection of a project. Log in as a user" });
  const { protection } = project;
  if (!protection || protection.protectedBy === principal || !forbidden(state, request, "update_apps", "/")) return ok(project);
  const owner = protection.protectedBy === undefined ? "" : `${protection.protectedBy}, who has protected it, or `;
  return err({ kind: "forbidden", message: `The protection of ${id} can be changed only by ${owner}an administrator` });
}

export const protectProject: Write = (turn, [path = ""], request) => {
  const [{ state }, id] = [turn, absoluteId(path)];
  const project = ownedProject(state, id, request);
  if (!project.ok) return refusalResponse(project.error);
  const rejected = (field: string, message: string): ReturnType<Write> => refusalResponse(invalid([violation(field, message)]));
  // A misspelled field must not drop a rule.
  const unknown = Object.keys(Object(request.body)).find((key) => !Object.hasOwn(protectionRequestSchema.fields, key));
  if (unknown !== undefined) return rejected("/", "can have only branch and releasers");
  const read = readJson(protectionRequestSchema, request.body);
  if (!read.ok) return refusalResponse(read.error);
  const { branch, releasers: names } = read.value;
  if (branch === undefined && names === undefined) return rejected("/", "must have a branch, releasers, or both");
  if (branch !== undefined && !/^[^\s\p{Cc}*?,]+$/u.test(branch)) return rejected("/branch", "must be the name of one branch");
  if (names?.length === 0) return rejected("/releasers", "must name at least one user or token");
  if (state.projects.expiries.get(id))
    return refusalResponse({
      kind: "conflict",
      message: `${id} would be removed when it expires. First apply it with --expires never`,
    });
  const releasers = new Set<string>();
  for (const name of names ?? []) {
    const principal = project.value.protection?.releasers?.includes(name) ? name : principalOf(state, id, name);
    if (principal === undefined)
      return rejected("/releasers", `${name} is not a user or token that may change ${id}. See "mesolite token list"`);
    releasers.add(principal);
  }
  const protection = { branch, releasers: names && [...releasers], protectedBy: request.principal, protectedAt: turn.timestamp };
  state.projects.update(turn, id, { protection });
  return json(protection);
};

/** The principal of a token also has the name of its team if another team has a token of the same name. */
function principalOf(state: MarathonState, id: string, name: string): string | undefined {
  const token = name.startsWith(tokenPrincipalPrefix) ? name : tokenPrincipalPrefix + name;
  return [name, token, `${token}.${segmentsOf(id)[0]}`].find(
    (principal) => principal !== "" && !forbidden(state, { principal }, "update_apps", id),
  );
}

export const unprotectProject: Write = (turn, [path = ""], request) => {
  const project = ownedProject(turn.state, absoluteId(path), request);
  if (!project.ok) return refusalResponse(project.error);
  turn.state.projects.update(turn, project.value.id, { protection: undefined });
  forgetRemovedProjects(turn, [project.value.id]);
  return { status: 204 };
};
