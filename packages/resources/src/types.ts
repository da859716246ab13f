import type { Resource } from "@mesolite/wire";

/**
 * An immutable multiset of resources. Functions return new arrays. The arithmetic functions expect `reservations` instead of the
 * old `role` and `reservation` fields (see `toPostRefinement`), and expect entries of the same kind to be merged (see
 * `normalize`). Shared volumes are not merged: n copies of one volume are n equal entries.
 */
export type Resources = readonly Resource[];

export type {
  Attribute,
  Labels as LabelList,
  Resource,
  Resource_DiskInfo as Disk,
  Resource_DiskInfo_Source as DiskSource,
  Resource_ReservationInfo as Reservation,
  Value_Range as Range,
} from "@mesolite/wire";
