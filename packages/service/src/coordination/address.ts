/** Returns a URL for use in messages: `zk://…@host:2181/mesos`. */
export function withoutCredentials(address: string): string {
  return address.replace(/\/\/.*@/, "//…@");
}
