/**
 * Formats and parses the argument with which an operator releases a held-back text, such as `shop/docs/a.md@1f2e3d4c`.
 *
 * The part after the `@` is a fingerprint of the reasons that the operator was shown. A pass may find more reasons
 * before the operator runs the command, and the fingerprint keeps those from being released unseen.
 */

import { shellCommand } from '../../core/base/shell-quote';
import { sha256Hex } from '../../core/machine/files/sha256';

const ADVICE = ' To publish it anyway: ';

export const toFingerprint = (releaseKey: string): string => sha256Hex(releaseKey).slice(0, 8);

/** @param id an entry's ID, or a guide's path */
export const addReleaseAdvice = (message: string, project: string, id: string, releaseKey: string): string =>
  message + ADVICE + shellCommand`ctx hub mirror --allow ${`${project}/${id}@${toFingerprint(releaseKey)}`}`;

export function removeReleaseAdvice(message: string): string {
  const [withoutAdvice = ''] = message.split(ADVICE, 1);
  return withoutAdvice;
}

/** Splits `shop/docs/a.md@1f2e3d4c` at the `@`. The fingerprint is optional. */
export function splitFingerprint(text: string): { readonly name: string; readonly fingerprint: string | undefined } {
  const [, name = text, fingerprint] = /^(.+)@([\da-f]{8})$/i.exec(text) ?? [];
  return { name, fingerprint: fingerprint?.toLowerCase() };
}
