/** Adds the outcome of a proposal to the end of its ADR, in the style of that file. */

import { detectLineEnding } from '../../../model/context-files/insert';
import { OUTCOME_NAME, splitAtOutcome } from '../../../model/fields/outcome';
import { type Outline, outlineRecord } from './outline';

function formatStart({ text, sections }: Outline): string {
  const level = Math.min(...sections.map(({ heading }) => heading.level));
  const { heading } = sections.findLast((section) => section.heading.level === level) ?? {};
  if (heading?.isSetext === true)
    return `${OUTCOME_NAME}\n${(level === 1 ? '=' : '-').repeat(OUTCOME_NAME.length)}\n\n`;
  if (heading !== undefined) return `${'#'.repeat(level)} ${OUTCOME_NAME}\n\n`;

  // A record without sections has labels instead.
  if (/^\*\*[^*\n]+:\*\*/m.test(text)) return `**${OUTCOME_NAME}:** `;
  return /^\*\*[^*\n]+\*\*:/m.test(text) ? `**${OUTCOME_NAME}**: ` : `${OUTCOME_NAME}: `;
}

/**
 * @param outcome one line
 * @returns undefined if readers wouldn't see it, because the text ends in an open code block or comment
 */
export function addOutcome(text: string, outcome: string): string | undefined {
  const lineEnding = detectLineEnding(text);
  const lineEndCount = /(?:\r?\n){0,2}$/.exec(text.slice(-4))?.[0].match(/\n/g)?.length ?? 0;
  const addition = `${'\n'.repeat(2 - lineEndCount)}${formatStart(outlineRecord(text))}${outcome}\n`;
  const newText = text + addition.replaceAll('\n', lineEnding);

  const { header, sections } = outlineRecord(newText);
  const lastLine = (sections.at(-1)?.lines ?? header).findLast((line) => line.text.trim() !== '');
  const isVisible = lastLine !== undefined && lastLine.start >= text.length;
  return isVisible && splitAtOutcome(newText.replaceAll('\r\n', '\n')).outcome === outcome ? newText : undefined;
}
