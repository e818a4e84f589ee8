/**
 * Whether a page is its folder's front page, such as `README.md` or `_index.md`.
 * @param path a path or a name, with or without its extension
 */
export const isIndexPage = (path: string): boolean => /(?:^|\/)(?:readme|_?index)(?:\.[^/]+)?$/i.test(path);
