/** Whether a page stands for its folder, as `README.md` and `_index.md` do. Takes a path or a name, with or without its extension. */
export const isIndexPage = (path: string): boolean => /(?:^|\/)(?:readme|_?index)(?:\.[^/]+)?$/i.test(path);
