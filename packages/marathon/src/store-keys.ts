/**
 * Keys of Marathon's store: one for each entity. App and group ids start with a slash and contain no upper-case letters, versions
 * do, so that `versions<app id>/<version>` is unambiguous.
 */
export const storeKeys = {
  frameworkId: "framework-id",
  /** What the next leader is to do before it begins. */
  errand: "errand",
  /** Which build has led last: another one may bring the state into a form of its own. */
  build: "build",
  callbackUrls: "callback-urls",
  root: "root-version",
  app: (id: string): string => `apps${id}`,
  version: (appId: string, version: string): string => `versions${appId}/${version}`,
  healthyVersions: (appId: string): string => `healthy-versions${appId}`,
  healthRecordedAfter: "health-recorded-after",
  group: (id: string): string => `groups${id}`,
  rootVersion: (version: string): string => `root-versions/${version}`,
  instance: (id: string): string => `instances/${id}`,
  retainedVolumes: (instanceId: string): string => `retained-volumes/${instanceId}`,
  volumeDeletion: (instanceId: string): string => `volume-deletions/${instanceId}`,
  /** The prefix under which release 3a85261 listed reservations to destroy, whether or not a client had asked for that. */
  legacyReleases: "releases/",
  deployment: (id: string): string => `deployments/${id}`,
  failure: (appId: string): string => `failures${appId}`,
  job: (id: string): string => `jobs/${id}`,
  jobMarks: (id: string): string => `job-marks/${id}`,
  jobHistory: (id: string): string => `job-history/${id}`,
  jobRun: (specId: string): string => `job-runs${specId}`,
  secret: (name: string): string => `secrets/${name}`,
  unknownFields: (appId: string): string => `unknown-fields${appId}`,
};
