import { isWithinRoles, roleAncestors, type Quantities, type Limits } from "@mesolite/resources";
import { accumulate, type Amounts, type ResourceIndex } from "./resource-index.ts";
import { ShareOrder } from "./share-order.ts";
import { ShareTable, type Totals } from "./share-table.ts";

/** Guarantees and limits in thousandths. A resource without a limit is unlimited. */
export interface Quota {
  readonly guarantees: Quantities;
  readonly limits: Limits;
}

/**
 * A role and its sub-roles. The node has two rows in the share table. `row` stands for the whole subtree and is sorted among the
 * role's siblings. `ownRow` stands for the role's own frameworks and is sorted among the role's children (Mesos calls this entry
 * ".").
 */
export interface RoleNode {
  readonly path: string;
  readonly parent: RoleNode | undefined;
  readonly row: number;
  readonly ownRow: number;
  readonly children: Map<string, RoleNode>;
  /**
   * The sort order of the child roles whose frameworks want offers. It includes `ownRow` if this role's own frameworks want
   * offers.
   */
  readonly order: ShareOrder;
  /** Rows of the client table: frameworks in this role that want offers. */
  readonly clients: ShareOrder;
  /** Rows of the client table: frameworks subscribed to the role or holding resources in it. */
  readonly members: Set<number>;
  quota: Quota | undefined;
  guarantee: Amounts;
  limit: Amounts;
  /** Resources reserved for this role or its sub-roles, whether allocated or not. */
  readonly reserved: number[];
  /** Unreserved, non-revocable resources offered or allocated to this role or its sub-roles. */
  readonly spent: number[];
  /** The `allocation_info` object that all resources allocated to the role share. */
  readonly allocation: { readonly role: string };
  /** Whether the role or one of its ancestors is listed in `preemptibleRoles`. */
  isPreemptible?: boolean | undefined;
}

/** Returns the top-level role, whose quota and consumption apply to all its sub-roles. */
export function quotaOwnerOf<Node extends { readonly parent?: RoleNode | undefined }>(node: Node): Node | RoleNode {
  let owner: Node | RoleNode = node;
  while (owner.parent?.parent !== undefined) owner = owner.parent;
  return owner;
}

/** The tree of roles that have frameworks, reservations or quota, together with their ancestors. */
export class RoleTree {
  readonly table: ShareTable;
  readonly root: RoleNode;
  readonly withGuarantee = new Set<RoleNode>();
  private readonly nodes = new Map<string, RoleNode>();
  /** The node that each row belongs to. */
  readonly nodeOfRow: RoleNode[] = [];
  private readonly weights = new Map<string, number>();
  private readonly names: ResourceIndex;
  private readonly clients: ShareTable;
  private preemptible: readonly string[] | undefined;

  constructor(totals: Totals, clients: ShareTable, names: ResourceIndex, preemptible?: readonly string[]) {
    this.preemptible = preemptible;
    this.table = new ShareTable(totals);
    this.clients = clients;
    this.names = names;
    this.root = this.make("", undefined);
  }

  get(path: string): RoleNode | undefined {
    return this.nodes.get(path);
  }

  weightOf(path: string): number {
    return this.weights.get(path) ?? 1;
  }

  obtain(path: string): RoleNode {
    const known = this.nodes.get(path);
    if (known !== undefined) return known;
    const parentPath = roleAncestors(path)[0];
    const parent = parentPath === undefined ? this.root : this.obtain(parentPath);
    const node = this.make(path, parent);
    parent.children.set(path, node);
    this.nodes.set(path, node);
    return node;
  }

  private make(path: string, parent: RoleNode | undefined): RoleNode {
    const row = this.table.add(path, this.weightOf(path));
    const ownRow = this.table.add(`${path}/.`, 1);
    const node: RoleNode = {
      path,
      parent,
      row,
      ownRow,
      children: new Map(),
      order: new ShareOrder(this.table),
      clients: new ShareOrder(this.clients),
      members: new Set(),
      quota: undefined,
      guarantee: [],
      limit: [],
      reserved: [],
      spent: [],
      allocation: { role: path },
      isPreemptible: parent?.isPreemptible === true || this.preemptible?.includes(path) === true,
    };
    this.nodeOfRow[row] = node;
    this.nodeOfRow[ownRow] = node;
    return node;
  }

  /** Removes the node and its ancestors if they are no longer needed. */
  release(node: RoleNode): void {
    let current: RoleNode | undefined = node;
    while (current?.parent !== undefined && isUnneeded(current)) {
      current.parent.children.delete(current.path);
      this.nodes.delete(current.path);
      this.table.remove(current.row);
      this.table.remove(current.ownRow);
      current = current.parent;
    }
  }

  setPreemptible(roles: readonly string[]): void {
    this.preemptible = roles;
    for (const node of this.nodes.values()) node.isPreemptible = isWithinRoles(node.path, roles);
  }

  setWeight(path: string, weight: number): void {
    this.weights.set(path, weight);
    const node = this.get(path);
    if (node === undefined) return;
    this.table.weight[node.row] = weight;
    node.parent?.order.markStale();
  }

  setQuota(path: string, quota: Quota): void {
    const node = this.obtain(path);
    const none = quota.guarantees.size === 0 && quota.limits.size === 0;
    node.quota = none ? undefined : quota;
    node.guarantee = this.names.amountsOf(quota.guarantees);
    node.limit = limitAmounts(quota.limits, this.names);
    if (quota.guarantees.size > 0) this.withGuarantee.add(node);
    else this.withGuarantee.delete(node);
    if (none) this.release(node);
  }

  /** Adds a client that wants offers to the sort orders. */
  enlist(node: RoleNode, client: number): void {
    node.clients.insert(client);
    if (node.clients.length > 1) return;
    node.order.insert(node.ownRow);
    for (let n = node; n.parent !== undefined && n.order.length === 1; n = n.parent) n.parent.order.insert(n.row);
  }

  /** Removes a client that no longer wants offers from the sort orders. */
  delist(node: RoleNode, client: number): void {
    node.clients.remove(client);
    if (node.clients.length > 0) return;
    node.order.remove(node.ownRow);
    for (let n = node; n.parent !== undefined && n.order.length === 0; n = n.parent) n.parent.order.remove(n.row);
  }

  /** Records an allocation in the role. The caller must update the sort orders; see `markStale` and `moveRight`. */
  charge(node: RoleNode, all: Amounts, quota: Amounts): void {
    this.table.charge(node.ownRow, all);
    for (let n: RoleNode | undefined = node; n !== undefined; n = n.parent) {
      this.table.charge(n.row, all);
      accumulate(n.spent, quota);
    }
  }

  /** Records that resources allocated in the role were released. */
  discharge(node: RoleNode, all: Amounts, quota: Amounts): void {
    this.table.discharge(node.ownRow, all);
    for (let n: RoleNode | undefined = node; n !== undefined; n = n.parent) {
      this.table.discharge(n.row, all);
      accumulate(n.spent, quota, -1);
    }
    this.markStale(node);
  }

  /** Marks the orders of the node and its ancestors for re-sorting after their shares changed outside a round. */
  markStale(node: RoleNode): void {
    for (let n: RoleNode | undefined = node; n !== undefined; n = n.parent) n.order.markStale();
  }

  /** Adds an agent's reservation for a role, or removes it if `factor` is -1. */
  reserve(path: string, amounts: Amounts, factor: 1 | -1): void {
    const node = this.obtain(path);
    for (let n: RoleNode | undefined = node; n !== undefined; n = n.parent) accumulate(n.reserved, amounts, factor);
    if (factor === -1) this.release(node);
  }
}

function isUnneeded(node: RoleNode): boolean {
  return node.children.size === 0 && node.members.size === 0 && node.quota === undefined && node.reserved.every((m) => m === 0);
}

function limitAmounts(limits: Limits, names: ResourceIndex): number[] {
  const amounts: number[] = [];
  for (const [name, millis] of limits) {
    const r = names.numberOf(name);
    while (amounts.length < r) amounts.push(Number.POSITIVE_INFINITY);
    amounts[r] = millis;
  }
  return amounts;
}
