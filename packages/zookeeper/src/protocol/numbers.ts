/** Constants of ZooKeeper's client protocol (ZooDefs.OpCode, ClientCnxn, Watcher.Event and CreateMode in Apache ZooKeeper). */

export const opCode = {
  notification: 0,
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  setAcl: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  reconfig: 16,
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  closeSession: -11,
  error: -1,
} as const;

/** The xids of packets that do not belong to a queued request. */
export const specialXid = { notification: -1, ping: -2, auth: -4, setWatches: -8 } as const;

export const createFlags = { persistent: 0, ephemeral: 1, persistentSequential: 2, ephemeralSequential: 3 } as const;
export type CreateMode = keyof typeof createFlags;

/** The server's default `jute.maxbuffer`. A larger request makes the server close the connection. */
export const serverFrameLimitBytes = 0xfffff;

export const permission = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;
