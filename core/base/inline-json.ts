/** JSON for a configuration file that people read. */

/** Formats a value on one line with conventional spacing: `{ "a": ["b"] }`. */
export function formatInlineJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatInlineJson).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([key, fieldValue]) => `${JSON.stringify(key)}: ${formatInlineJson(fieldValue)}`,
  );
  return `{ ${fields.join(', ')} }`;
}
