/** Derives decision titles from headings, file names or body text. */

import { startsWithFence } from '../../../base/code-fence';
import { capitalize } from '../../../model/fields/labels';

/** Matches the team or area in a number such as `ADR-PAY-012` or `PAY-ADR-012`. */
const TEAM_PREFIX = /^(?:[A-Z]{1,8}[-_])?((?:\*\*|\[)?(?:ADR|RFC))(?:[-_ ][A-Z]{1,8}){0,2}(?=[-_ ]?\d)/;
/** Matches a number in bold or in brackets: `**ADR-12**` or `[ADR-12]`. */
const WRAPPED_NUMBER = /^(?:\*\*|\[)((?:ADR|RFC)[-_ #]*\d{1,5}[.:]?)(?:\*\*|\](?![([]))/i;

/** `12. Title`, `ADR-0012: Title`, `[ADR-12] Title` and `0012 - Title` become `Title`. */
export function removeTitleNumber(title: string): string {
  const numberPrefix =
    /^(?:(?:ADR|RFC|TEP|KEP|decision|entscheidung|beslissing|besluit|décision|decisión|decisão|decisione|decyzja|決定|决策|决定)[-_ #]*(?:n[°ºo.]+ ?)?\d{1,5}|(?:architect\w+ )?decision(?: record)?(?= ?:)|\d{1,3}(?:\.\d{1,3})+(?=[.)]?[ \t])|#?\d{1,5}(?=[ \t]*[.:)–—-]|[ \t]))[ \t]*[.:\uFF1A)–—-]*[ \t]*/i;
  return title.replace(TEAM_PREFIX, '$1').replace(WRAPPED_NUMBER, '$1').replace(numberPrefix, '') || title;
}

/** Matches the start of `[ADR 12] Title`, and captures the series and the digits. */
const LEADING_LABEL = /^\W{0,2}(ADR|RFC|TEP|KEP)[-_ #]*(\d{1,5})(?!\d)/i;

/** Returns the number that a heading such as `[ADR 12] Title` starts with, in the form `ADR-12`. */
export function findTitleNumber(title: string): string | undefined {
  const [, series, digits] = LEADING_LABEL.exec(title.replace(TEAM_PREFIX, '$1')) ?? [];
  return series && `${series.toUpperCase()}-${digits ?? ''}`;
}

/** Whether a heading is only a number, such as `ADR-091`. */
export const isOnlyNumber = (title: string): boolean =>
  /^[^\p{L}\p{N}]*[a-z]{0,8}[-_ #]?\d+[^\p{L}\p{N}]*$/iu.test(title);

/** `0007-use-utc.md` and `2024-01-31-use-utc.md` become "Use utc". */
export function convertFileNameToTitle(name: string): string {
  const baseName = name.replace(/\.[a-z]+$/i, '').replace(/^(?:adr-?)?(?:\d{4}-?\d\d-?\d\d|\d+)[-_ ]+/i, '');
  return capitalize(baseName.replaceAll(/[-_]+/g, ' ').trim());
}

/** Captures leading bold text, or else the text up to the first stop or dash outside a code span. */
const LEADING_PHRASE =
  /^(?:\*\*([^*\n]{3,160})\*\*|((?:`[^`\n]*`|`(?![^`\n]*`)|[^`\n]){3,160}?)(?:[.;:!](?=\s|$)|\s[–—-]\s|\n|$))/;
const MAX_TITLE_LENGTH = 100;

/** Returns the leading bold text or the first sentence, or `undefined` for a table or code block. */
export function extractLeadingPhrase(text: string): string | undefined {
  const itemText = text.replace(/^\s*(?:[-*+]|\d+[.)])?\s+/, '').trim();
  const [, boldText, sentence] = LEADING_PHRASE.exec(itemText) ?? [];
  const [line = ''] = itemText.split('\n', 1);
  const truncatedLine =
    line.length > MAX_TITLE_LENGTH ? `${line.slice(0, MAX_TITLE_LENGTH).replace(/\s\S*$/, '')}…` : line;
  const leadingPhrase = (boldText ?? sentence ?? truncatedLine).replace(/[.:]$/, '').trim();
  const hasWords = /[\p{L}\p{N}]/u.test(leadingPhrase);
  const isMarkup = startsWithFence(leadingPhrase) || /^[~|<]/.test(leadingPhrase);
  return hasWords && !isMarkup ? leadingPhrase : undefined;
}
