import { shellQuote } from '../../core/base/shell-quote';
import { isWindows } from '../../core/machine/files/platform';

/** Formats a suggested command that has to run in another folder. Windows PowerShell has no `&&`. */
export const formatCommandInFolder = (folder: string, command: string): string =>
  `cd ${shellQuote(folder)}${isWindows ? ';' : ' &&'} ${command}`;
