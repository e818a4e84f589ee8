/** A link on a page that runs a command. An entry's own text can't contain one. Does not import `vscode`. */

export const toCommandUri = (command: string, ...args: readonly unknown[]): string =>
  `command:${command}?${encodeURIComponent(JSON.stringify(args))}`;

export function parseCommandUri(href: string): { readonly command: string; readonly args: unknown[] } {
  const { pathname: command, search } = new URL(href);
  return { command, args: JSON.parse(decodeURIComponent(search.slice(1))) as unknown[] };
}
