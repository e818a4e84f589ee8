/** Finds the folder of a path with `/` separators, without `node:path`, which the web UI can't load. */

/** Returns `docs/adr` for `docs/adr/0001-queue.md`, and '' for `README.md`. */
export const getParent = (file: string): string => file.slice(0, Math.max(0, file.lastIndexOf('/')));

/** Like {@link getParent}, but keeps the slash, so that a name can be appended: `docs/adr/`. */
export const getFolderPrefix = (file: string): string => file.slice(0, file.lastIndexOf('/') + 1);
