/** Counts the leading folders that two paths have in common. */
export function countSharedFolders(folders: readonly string[], otherFolders: readonly string[]): number {
  const index = folders.findIndex((name, depth) => name !== otherFolders[depth]);
  return index === -1 ? folders.length : index;
}
