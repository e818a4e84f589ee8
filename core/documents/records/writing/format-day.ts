/**
 * Writes a day in the format of other records' dates. With the example `4 March 2024`, the day `2025-06-09` becomes
 * `9 June 2025`.
 */

const LOCALES = ['en', 'de', 'fr', 'es', 'pt', 'it', 'nl'];
/** Matches `4 March 2024`, `4 de marzo de 2024` and `March 4th, 2024`, and captures the month's name. */
const WORDED_DAY =
  /^(?:\d\d?(?:st|nd|rd|th|\.)? (?:de )?(\p{L}{3,})|(\p{L}{3,}) \d\d?(?:st|nd|rd|th)?),? (?:de )?\d{4}/u;
const ORDINALS: Readonly<Record<string, string>> = { one: 'st', two: 'nd', few: 'rd' };

/** @returns the month's name in the language and length of the example */
function nameMonth(month: number, example: string): string | undefined {
  for (const locale of LOCALES)
    for (const length of ['long', 'short'] as const) {
      const formatter = new Intl.DateTimeFormat(locale, { month: length });
      const names = Array.from({ length: 12 }, (_, index) => formatter.format(new Date(2000, index, 15)));
      if (names.includes(example)) return names[month - 1];
    }
  return undefined;
}

/**
 * @param day `YYYY-MM-DD`, which is also the result if the examples don't show whether the day or the month comes first
 * @param examples newest first
 */
export function formatDay(day: string, examples: readonly string[]): string {
  const [year = '', month = '', dayOfMonth = ''] = day.split('-');
  const model = examples.find((example) => /\d{4}/.test(example)) ?? '';

  // "March 4th, 2024"
  const [worded, afterDay, oldMonth = afterDay ?? ''] = WORDED_DAY.exec(model) ?? [];
  const monthName = worded && nameMonth(Number(month), oldMonth);
  if (worded && monthName) {
    const ordinal = ORDINALS[new Intl.PluralRules('en', { type: 'ordinal' }).select(Number(dayOfMonth))] ?? 'th';
    return worded
      .replace(/\d{4}/, year)
      .replace(/\d+/, String(Number(dayOfMonth)))
      .replace(/(?<=\d)[a-z]{2}/, ordinal)
      .replace(oldMonth, monthName);
  }

  // "March 2024"
  const [, onlyMonth = ''] = /^(\p{L}{3,}) \d{4}$/u.exec(model) ?? [];
  const presentMonth = onlyMonth && nameMonth(Number(month), onlyMonth);
  if (presentMonth) return `${presentMonth} ${year}`;

  // "2024/03/04", "04.03.2024" or "03/04/2024". Only a number above 12 shows which position has the day.
  const [, separator] = /^\d\d?([./-])\d\d?\1\d{4}/.exec(model) ?? [];
  if (separator === undefined) return day.replaceAll('-', /^\d{4}([./])\d/.exec(model)?.[1] ?? '-');
  const hasDayAt = (index: number): boolean =>
    examples.some((example) => /^(?:1[3-9]|[23]\d)$/.test(example.split(separator)[index] ?? ''));
  if (hasDayAt(1)) return [month, dayOfMonth, year].join(separator);
  return hasDayAt(0) || separator === '.' ? [dayOfMonth, month, year].join(separator) : day;
}
