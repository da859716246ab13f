/** Finds the settings of a service's routes that keep clients away. */
import {
  isGuarded,
  listenersOf,
  routeSettingNames,
  type RouteSettings,
  type ServiceDefinition,
  type ServiceProblem,
  type WithoutText,
} from "@mesolite/api";
import { endpointStateOf } from "../endpoints/endpoint-state.ts";
import { hasLiveTask } from "../model/instance.ts";
import { authPortOf } from "../runspec/service/exposures.ts";
import { claimKeyOf } from "../runspec/service/service-definition.ts";
import type { MarathonState } from "../state/marathon-state.ts";

type Problem = WithoutText<ServiceProblem>;

export function routeProblems(state: MarathonState, service: ServiceDefinition): Problem[] {
  const rules = [...service.routes, ...listenersOf(service)].filter(
    (rule) => isGuarded(rule) || routeSettingNames.some((name) => rule[name]),
  );
  if (rules.length === 0) return [];
  const secrets = new Set(rules.flatMap(({ basicAuth }) => basicAuth?.secret ?? []));
  const authApps = new Map(rules.flatMap(({ forwardAuth: one }) => (one ? [[`${one.app} ${one.port}`, one] as const] : [])));
  return [
    ...[...secrets].flatMap((secret): Problem[] => {
      if (!state.secrets.has(secret)) return [{ code: "passwordSecret", secret }];
      const problem = state.certificates.passwordProblems.get(secret);
      return problem === undefined ? [] : [{ code: "passwordSecret", secret, problem }];
    }),
    ...[...authApps.values()].flatMap((one) => authAppProblem(state, one) ?? []),
    ...rules.flatMap((rule): Problem[] => (rule.maintenance ? [{ code: "maintenance", claim: claimKeyOf(rule) }] : [])),
  ];
}

function authAppProblem(state: MarathonState, settings: NonNullable<RouteSettings["forwardAuth"]>): Problem | undefined {
  const { app } = settings;
  const target = state.root.apps.get(app);
  if (!target) return { code: "authApp", app, reason: "noSuchApp" };
  if (!authPortOf(settings, target)) return { code: "authApp", app, reason: "noSuchPort" };
  const serves = state.instances.ofApp(app).some((one) => hasLiveTask(one) && endpointStateOf(state, target, one) === "serving");
  return serves ? undefined : { code: "authApp", app, reason: "notServing" };
}
