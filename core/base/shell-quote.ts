/**
 * Builds the commands that ctx suggests, so that they work when pasted into a POSIX shell or PowerShell. The quoting
 * doesn't depend on this machine's platform, because a hub's advice and invitations are pasted on other machines.
 */

/**
 * Matches a word that needs no quotes. PowerShell reads `a,b` as a list and `@a` as a variable, and zsh expands `=a`.
 */
const PLAIN_WORD = /^(?![@=])[\p{L}\p{N}_./+:=@-]+$/u;
const WINDOWS_PATH = /^(?:[A-Za-z]:\\|\\\\)/;
/** PowerShell treats typographic quotes like plain ones. */
const APOSTROPHES = /['‘’‚‛]/g;
const SPECIAL_IN_POWERSHELL_STRING = /["“”„$`]/;
const SPECIAL_IN_POSIX_STRING = /[!\\]/;

/** Quotes one word for a script that only a POSIX shell runs. */
export const quoteForPosixShell = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** Quotes one argument, unless it is a plain word. */
export function shellQuote(text: string): string {
  if (PLAIN_WORD.test(text)) return text;
  const fitsPowerShellString = !SPECIAL_IN_POWERSHELL_STRING.test(text);
  // Double quotes also work in cmd.exe.
  if (WINDOWS_PATH.test(text)) return fitsPowerShellString ? `"${text}"` : `'${text.replace(APOSTROPHES, '$&$&')}'`;
  if (text.search(APOSTROPHES) === -1) return `'${text}'`;
  // No spelling of an apostrophe next to `$` works in both shells. This isn't a Windows path, so POSIX wins.
  return fitsPowerShellString && !SPECIAL_IN_POSIX_STRING.test(text) ? `"${text}"` : quoteForPosixShell(text);
}

/**
 * A template tag that quotes each value as one argument, and each item of an array as its own:
 * shellCommand`ctx hub stop --data-dir ${dataDir}`. An empty array adds nothing, which suits optional flags.
 */
export function shellCommand(
  literals: TemplateStringsArray,
  ...values: readonly (string | number | readonly string[])[]
): string {
  return values.reduce<string>((command, value, index) => {
    const words = typeof value === 'object' ? value : [String(value)];
    const head = words.length === 0 ? command.trimEnd() : command + words.map(shellQuote).join(' ');
    return head + (literals[index + 1] ?? '');
  }, literals[0] ?? '');
}
