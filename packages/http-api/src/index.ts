export * from "./http-reply.ts";
export * from "./auth/acl-actions.ts";
export * from "./auth/admission.ts";
export * from "./auth/app-policy.ts";
export * from "./auth/basic-login.ts";
export { AuthenticationClient, isAuthenticationClient } from "./auth/cram-md5/authentication-client.ts";
export { AuthenticationServer, isAuthenticationSession } from "./auth/cram-md5/authentication-server.ts";
export {
  type AuthenticateeMessage,
  authenticateeMessageNames,
  type AuthenticatorMessage,
  authenticatorMessageNames,
  type HmacMd5,
} from "./auth/cram-md5/messages.ts";
export * from "./auth/changed-permissions.ts";
export * from "./auth/confine-task.ts";
export * from "./auth/credentials.ts";
export * from "./auth/decide.ts";
export * from "./auth/executor-token.ts";
export {
  bindOptionAccess,
  deniedAccess,
  deniedAccesses,
  harmlessVolumeOptions,
  type HostAccess,
  isLocalFetch,
} from "./auth/host-access.ts";
export * from "./auth/launch-access.ts";
export * from "./auth/login-throttle.ts";
export type { UncheckedToken } from "./auth/json-web-token.ts";
export * from "./auth/network-policy.ts";
export * from "./auth/operator-token.ts";
export * from "./auth/parse-acls.ts";
export { policyProblem } from "./auth/parse-app-policies.ts";
export * from "./auth/policy-denial.ts";
export * from "./auth/visible-resources.ts";
export * from "./auth/task-scope.ts";
export * from "./auth/users.ts";
export * from "./auth/hidden-values.ts";
export * from "./auth/viewer.ts";
export * from "./chunks.ts";
export * from "./common-routes.ts";
export * from "./help.ts";
export * from "./jsonp.ts";
export * from "./logging-toggle.ts";
export * from "./negotiation.ts";
export * from "./notices.ts";
export * from "./process-views.ts";
export * from "./prometheus.ts";
export * from "./quote.ts";
export * from "./request.ts";
export * from "./table.ts";
export * from "./v0/resource-totals.ts";
export { labelsJson, limitsJson, statusesJson } from "./v0/task-members.ts";
