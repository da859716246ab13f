/** One requirement of an interface: `run` throws if the implementation violates it. Test runners loop over an array of these. */
export interface ContractCase<World> {
  readonly name: string;
  run(world: World): Promise<void>;
}
