/**
 * Recognizes what an operator released in a guide under 0.9.0. That version stored one key for all of a guide's erased
 * lines, and one for its whole text if that had a secret.
 */

import { toReleaseKey } from '../withholding/guide-releases';
import type { Finding } from '../withholding/scan-text';

/** @param formerText the guide's text as that version read it. See `readReleasedText`. */
export function listFormerlyReleased(
  path: string,
  findings: readonly Finding[],
  formerText: string,
  isReleased: (key: string) => boolean,
): readonly Finding[] {
  const lines = findings.filter(({ cause }) => cause !== 'secret').map(({ text }) => text);
  const hasLineRelease = isReleased(toReleaseKey(path, lines.join('\n')));
  const hasSecretRelease = isReleased(toReleaseKey(path, formerText));

  return findings.filter(({ cause, text }) => {
    if (cause !== 'secret') return hasLineRelease;
    // Version 0.9.0 didn't read the description, so its release doesn't cover a secret there.
    const [firstLine = ''] = text.split('\n', 1);
    return hasSecretRelease && formerText.includes(firstLine);
  });
}
