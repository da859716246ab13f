/**
 * Appends an item to a repeated field. Most lists, such as labels and resources, have one or two items, but pushing to an array
 * reserves 16 extra slots. Short lists are therefore allocated at their exact length.
 */
export function append<T>(list: T[] | undefined, item: T): T[] {
  if (list === undefined) return [item];
  if (list.length === 1) return [list[0] as T, item];
  if (list.length === 2) return [list[0] as T, list[1] as T, item];
  list.push(item);
  return list;
}
