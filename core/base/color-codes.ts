/** Removes the color codes that come along when a terminal's output is pasted or piped. */

import { stripVTControlCharacters } from 'node:util';

/** Matches a terminal's color code. `stripVTControlCharacters` misses the form with colons, such as `38:5:196`. */
const COLOR_CODE = /\u001B\[[\d:;]*m/g;

export const hasColorCodes = (text: string): boolean => text.includes('\u001B');

/** Removes whole codes. Removing only the escape character would leave the rest, such as `[31m`, in the text. */
export const removeColorCodes = (text: string): string =>
  hasColorCodes(text) ? stripVTControlCharacters(text.replaceAll(COLOR_CODE, '')) : text;

export const COLOR_CODES_NOTICE = 'Color codes were removed from the text.';
