/**
 * The command that releases a hold. A pass may find more between the listing and the release, so the command has a
 * fingerprint of what was listed.
 */

import { shellCommand } from '../../core/base/shell-quote';
import { sha256Hex } from '../../core/machine/files/sha256';

const ADVICE = ' To publish it anyway: ';

export const toFingerprint = (key: string): string => sha256Hex(key).slice(0, 8);

/** @param id an entry's ID, or a guide's path */
export const addReleaseAdvice = (message: string, project: string, id: string, key: string): string =>
  message + ADVICE + shellCommand`ctx hub mirror --allow ${`${project}/${id}@${toFingerprint(key)}`}`;

export const removeReleaseAdvice = (message: string): string => message.split(ADVICE, 1).join();

export function splitFingerprint(text: string): { readonly name: string; readonly fingerprint: string | undefined } {
  const [, name = text, fingerprint] = /^(.+)@([\da-f]{8})$/i.exec(text) ?? [];
  return { name, fingerprint: fingerprint?.toLowerCase() };
}
