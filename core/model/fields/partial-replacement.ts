/** Recognizes a status such as "Superseded in part", which leaves the rest of a decision in force. */

export const IN_PART = String.raw`(?:in[ -]parts?|part(?:ial)?ly|teilweise|in teilen|partiellement|en partie|parcialmente|e[nm] parte|parzialmente|in parte|gedeeltelijk|deels|cz[eę][sś]ciowo|частично)`;
export const REPLACED = String.raw`(?:super[sc]{1,2}ee?ded|replaced|obsoleted?|deprecated|overridden|reversed|ersetzt|abgel[oö]e?st|remplac[eé]e?|re?emplazad[oa]|sub?stitu[ií]d[oa]|sostituit[oa]|vervangen|zast[aą]pion[aey]|замен[её]н[ао]?)`;
const GAP = '[ *_,:(–—-]{1,6}';
/** A limit after the successor: "(in part)", "(section 3 only)", "for uploads only". */
const TRAILING_LIMIT = String.raw`(?:(?<!ed)[ ,]${IN_PART}[ *_.|]*$|\((?:${IN_PART}|partial|only [^()]{1,80}|[^()]{1,80} only)(?:\)|[:;,] )| for [^()]{1,80} only[ *_.|]*$)`;
/** Matches "superseded in part", or "replaced by ADR 7 (section 3 only)". */
const PARTIAL_REPLACEMENT = new RegExp(
  String.raw`${REPLACED}(?:${GAP}(?:only )?(?:${IN_PART}|partial(?=\)))(?!\p{L}| because| due)|[ *_:|]{1,6}(?:by|durch|par|por|door)(?!\p{L})[^;\n]{1,400}?${TRAILING_LIMIT})`,
  'giu',
);
/** Matches "Superseded by (<ID>)". That is always a whole replacement, whatever reason follows. */
const STATUS_WRITTEN_BY_CTX = /^\W*superseded by \([^\s()]+\)/i;

export const isPartialReplacement = (line: string): boolean => markPartialReplacement(line) !== line;

/** Replaces the words of a partial replacement in a line with "amended". */
export const markPartialReplacement = (line: string): string =>
  STATUS_WRITTEN_BY_CTX.test(line) ? line : line.replaceAll(PARTIAL_REPLACEMENT, 'amended');

const AMENDED = new RegExp(
  String.raw`^\W*(?:amended|extended|refined|clarified|${IN_PART}[ -]${REPLACED})(?!\p{L})`,
  'iu',
);

/** Whether a line that {@link markPartialReplacement} has returned says that a decision was changed, but not retired. */
export const isAmendment = (line: string): boolean => AMENDED.test(line);
